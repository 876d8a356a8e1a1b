import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { DeadlineExceeded, type Partition, type Quorate } from "#sdk";
import { type AcquireLimits, type Owned, ownershipWorkload } from "./ownership.ts";

/**
 * How long a group's membership must be stable before its partition is reassigned, in milliseconds. It is
 * short because workers hold the partition only briefly.
 */
const SETTLE_MS = 100;

/** The drain timeout, in milliseconds. Workers in this workload stop immediately. */
const DRAIN_MS = 1_000;

/** Joins the workers of a group and waits for its partition. */
async function acquire(quorate: Quorate, key: string, { timeoutMs, onWait }: AcquireLimits): Promise<Owned> {
  const startedAt = performance.now();
  let own: (partition: Partition) => void = () => undefined;
  const owned = new Promise<Partition>((resolve) => {
    own = resolve;
  });
  const holdOn = async (signal: AbortSignal, partition: Partition): Promise<void> => {
    own(partition);
    if (!signal.aborted) await once(signal, "abort");
  };
  const options = { settleMs: SETTLE_MS, drainMs: DRAIN_MS, timeoutMs };
  const worker = await quorate.partitions(key, 1, holdOn, options);
  onWait();
  const timer = new AbortController();
  const leftMs = Math.max(0, startedAt + timeoutMs - performance.now());
  const end = sleep(leftMs, undefined, { signal: timer.signal }).catch(() => undefined);
  const partition = await Promise.race([owned, end]);
  timer.abort();
  if (partition !== undefined) return { token: partition.token, release: () => worker.leave() };
  await worker.leave();
  throw new DeadlineExceeded(`no partition of ${key} within ${timeoutMs} ms`);
}

/** Groups with a single partition, so that all workers but one wait for it. */
export const partitionWorkload = ownershipWorkload({
  name: "partition",
  acquire,
  fenceOf: (key, token) => ({ key: `${key}/partitions/0`, token }),
});
