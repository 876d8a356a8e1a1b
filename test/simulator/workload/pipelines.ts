import { op } from "#sdk";
import { EXPIRING_SUFFIX } from "../invariants/expiring-keys.ts";
import { CALL_PREFIX } from "../invariants/write-order.ts";
import type { ClientContext } from "./client.ts";

const WRITES_PER_BURST = 10;
/** Fraction of writes that time out almost immediately, and so are abandoned in flight. */
const ABANDONED_SHARE = 0.2;
/** Fraction of writes with a TTL. Half of them are in a transaction. */
const EXPIRING_SHARE = 0.3;
const TTL_MS = 2_000;

/** Pipelines numbered puts without awaiting each one. The ORDER invariant checks their order in the log. */
export async function runPipelines(context: ClientContext): Promise<void> {
  const { random, thinkMs, stopping, sleep } = context;
  let calls = 0;
  while (!stopping()) {
    const writes: Promise<unknown>[] = [];
    while (writes.length < WRITES_PER_BURST && !stopping()) {
      writes.push(write(context, `${CALL_PREFIX}${++calls}`));
      // Spreads a burst over several messages and log entries.
      if (random.chance(0.5)) await sleep(random.exponential(15));
    }
    await Promise.all(writes);
    await sleep(random.exponential(thinkMs));
  }
}

function write(context: ClientContext, value: string): Promise<unknown> {
  const { quorate, recorder, random } = context;
  const path = `/b/${recorder.client}`;
  const options = random.chance(ABANDONED_SHARE) ? { timeoutMs: random.pick([1, 30]) } : {};
  if (!random.chance(EXPIRING_SHARE))
    return quorate.put(path, value, options).catch((error: unknown) => recorder.failed("burst", error));
  const expiring = value + EXPIRING_SUFFIX;
  const written = random.chance(0.5)
    ? quorate.put(path, expiring, { ...options, ttlMs: TTL_MS })
    : quorate.txn({ then: [op.put(path, expiring, { ttlMs: TTL_MS })] }, options);
  return written.catch((error: unknown) => context.recorder.failed("put with a TTL", error));
}
