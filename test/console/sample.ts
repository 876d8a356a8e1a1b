import * as v from "valibot";
import type { Quorate } from "#sdk";

/** Fills a cluster with sample data: settings, services, a lock with waiters, and a queue. */
export async function fillWithSample(quorate: Quorate): Promise<void> {
  const shop = await quorate.config("/config/shop", { limits: v.any(), flags: v.any() });
  const flag = { state: "ENABLED", variants: { on: true, off: false }, defaultVariant: "on" };
  await shop.publish({ limits: { requests: 100 } });
  await shop.publish(
    { limits: { requests: 250 }, flags: { flags: { newSearch: flag } } },
    { note: "the sale" },
  );
  const settings = { pool: 20, timeoutMs: 1500, replicas: ["db-1", "db-2"], readOnly: false };
  for (const pool of [10, 16, 20]) {
    await quorate.put("/config/orders/database", JSON.stringify({ ...settings, pool }, undefined, 2));
  }
  await quorate.put("/config/orders/features", '{"expressCheckout":true,"newSearch":"beta"}');
  await quorate.put("/config/payments/provider", "acme");
  await quorate.put("/config/payments/retries", "3");
  for (const name of ["ann", "ben", "eva"]) await quorate.put(`/users/${name}/theme`, "dark");
  const mail = quorate.queue("/queues/mail");
  for (const name of ["ann", "ben", "eva"]) await mail.send(`to ${name}`);
  await mail.send("later", { delayMs: 3_600_000 });
  await quorate.register("/services/orders", "10.0.0.7:8080", { metadata: { version: "2.4.1" } });
  await quorate.register("/services/orders", "10.0.0.8:8080", { metadata: { version: "2.4.1" } });
}
