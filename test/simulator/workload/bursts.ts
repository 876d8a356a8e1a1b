import type { ClientContext } from "./client.ts";

/** Reads and puts in one burst: enough to exceed a server's reduced queue limits. */
const BURST_OPERATIONS = 12;

/**
 * Sends bursts of operations, which may be rejected or delayed and then retried. The session must survive
 * them.
 */
export async function runBursts(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  const path = `/b/${recorder.client}`;
  while (!stopping()) {
    const calls = Array.from({ length: BURST_OPERATIONS }, (_, n) =>
      n % 4 === 0 ? quorate.put(path, "burst") : quorate.get(path),
    );
    for (const settled of await Promise.allSettled(calls)) {
      if (settled.status === "rejected") recorder.failed("burst", settled.reason);
    }
    await sleep(random.exponential(thinkMs));
  }
}
