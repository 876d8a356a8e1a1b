import { CALL_PREFIX } from "../invariants/write-order.js";
import type { ClientContext } from "./client.js";

const WRITES_PER_BURST = 10;
/** Fraction of writes that time out almost immediately, and so are abandoned in flight. */
const ABANDONED_SHARE = 0.2;

/** Pipelines numbered puts without awaiting each one. The ORDER invariant checks their order in the log. */
export async function runPipelines(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  let calls = 0;
  while (!stopping()) {
    const writes: Promise<unknown>[] = [];
    while (writes.length < WRITES_PER_BURST && !stopping()) {
      const options = random.chance(ABANDONED_SHARE) ? { timeoutMs: random.pick([1, 30]) } : {};
      const write = quorate.put(`/b/${recorder.client}`, `${CALL_PREFIX}${++calls}`, options);
      writes.push(write.catch((error: unknown) => recorder.failed("burst", error)));
      // Spreads a burst over several messages and log entries.
      if (random.chance(0.5)) await sleep(random.exponential(15));
    }
    await Promise.all(writes);
    await sleep(random.exponential(thinkMs));
  }
}
