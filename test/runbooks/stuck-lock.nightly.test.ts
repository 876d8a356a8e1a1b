import { expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { Machines } from "./machines.ts";
import { Page } from "./page.ts";

it("the holder of a stuck lock is removed, and the first waiter acquires it", async () => {
  await using machines = await Machines.start();
  const page = new Page("stuck-lock");
  // A node that has just started knows no times until its first sample.
  await machines.expectSymptoms(page, "quorate lock /locks/probe -- quorate who /locks/probe");
  await using client = await machines.connect({ session: true });
  const stuck = await client.lock("/locks/invoices");
  const waiting = client.lock("/locks/invoices");
  await machines.expectSymptoms(page, "quorate who /locks/invoices");
  await machines.follow(page, "Check");
  await machines.follow(page, "Ask");
  await eventually(() => stuck.releaseRequested.aborted, "the request");
  await machines.follow(page, "Fix", { "1041": String(stuck.token) });
  expect((await waiting).token).toBeGreaterThan(stuck.token);
  await machines.expectHealthy();
});
