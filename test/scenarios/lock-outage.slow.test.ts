import { describe, expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";

// The table "A lock during an outage" in docs/guarantees.md. Each outage returns the function that ends it.
const outages = {
  "the holder is cut off": (cluster) => cluster.cut(cluster.names, "clients"),
  "a majority loses power": (cluster) => {
    const names = [cluster.leader, cluster.followers[0]];
    cluster.cutPower(names);
    return () => cluster.start(names);
  },
};

// The session is renewed every 3,333 ms, so these outages begin just after and just before a renewal.
describe.each([0, 3_300])("an outage that begins %i ms after a lock is acquired", (delayMs) => {
  it.each(Object.keys(outages))("leaves the lock held if %s for 5 s", (outage) =>
    scenario(async ({ cluster, connect, advance }) => {
      const client = await connect();
      const lock = await client.lock("/lock");
      await advance(delayMs);
      const end = outages[outage](cluster);
      await advance(5_000);
      end();
      await advance(15_000);
      await client.put("/a", "1", { fence: lock });
      expect(lock.signal.aborted).toBe(false);
    }),
  );

  it.each(Object.keys(outages))("costs the lock after 6.7 to 10 s if %s for 15 s", (outage) =>
    scenario(async ({ cluster, connect, advance }) => {
      const client = await connect({ onStateChange: () => undefined });
      const lock = await client.lock("/lock");
      await advance(delayMs);
      const end = outages[outage](cluster);
      await advance(6_600);
      expect(lock.signal.aborted).toBe(false);
      await advance(3_400);
      expect(lock.signal.aborted).toBe(true);
      await advance(5_000);
      end();
      await advance(3_000);
      const next = await (await connect()).lock("/lock", { timeoutMs: 1_000 });
      expect(next.token).toBeGreaterThan(lock.token);
      await expect(client.put("/a", "1", { fence: lock })).rejects.toMatchObject({ code: "FENCED" });
    }),
  );
});

it("a working cluster frees the lock of a holder that is cut off, just after the holder's signal is aborted", () =>
  scenario(async ({ cluster, connect, advance, until }) => {
    const lock = await (await connect()).lock("/lock");
    const revision = async () => (await cluster.status(cluster.leader)).revision;
    const heldRevision = await revision();
    cluster.cut(cluster.names, "clients");
    await advance(9_000);
    expect(await revision()).toBe(heldRevision);
    await until(() => lock.signal.aborted);
    await advance(500);
    expect(await revision()).toBeGreaterThan(heldRevision);
  }));
