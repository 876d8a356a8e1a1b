import { expect, it } from "vitest";
import { LocalCluster } from "./local-cluster.ts";

const TTL_MS = 5_000;
/** Long enough for an unrenewed session to expire. */
const LONGER_MS = 2 * TTL_MS;

it("a session and its lock survive a burst of the client's own writes that takes longer than the TTL", async () => {
  const PENDING = 10_000;
  await using cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
  await using client = await cluster.connect({ sessionTtlMs: TTL_MS });
  const lock = await client.lock("/lock");
  const value = new Uint8Array(4_096);
  const untilMs = performance.now() + LONGER_MS;
  let done = 0;
  const codes = new Set<unknown>();
  const write = async (n: number): Promise<void> => {
    while (performance.now() < untilMs) {
      try {
        await client.put(`/burst/${n % 100}`, value, { timeoutMs: 120_000 });
        done += 1;
      } catch (error) {
        codes.add((error as { readonly code?: unknown }).code);
        return;
      }
    }
  };
  await Promise.all(Array.from({ length: PENDING }, (_, n) => write(n)));
  expect([...codes]).toEqual([]);
  expect(done).toBeGreaterThanOrEqual(PENDING);
  expect(client.state).toBe("connected");
  expect(lock.signal.aborted).toBe(false);
});

it("a session and its lock survive a flood of writes from other sessions", async () => {
  const PENDING = 2_000;
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await using client = await cluster.connect({ sessionTtlMs: TTL_MS });
  const lock = await client.lock("/lock");
  const others = await Promise.all([1, 2].map(() => cluster.connect({ sessionTtlMs: 60_000 })));
  const untilMs = performance.now() + LONGER_MS;
  const value = new Uint8Array(4_096);
  const write = async (n: number): Promise<void> => {
    while (performance.now() < untilMs) {
      await others[n % others.length]?.put(`/flood/${n % 100}`, value, { timeoutMs: 120_000 });
    }
  };
  await Promise.all(Array.from({ length: PENDING }, (_, n) => write(n)));
  expect(client.state).toBe("connected");
  expect(lock.signal.aborted).toBe(false);
  await Promise.all(others.map((other) => other.close()));
});
