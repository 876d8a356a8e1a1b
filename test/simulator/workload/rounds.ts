import type { ClientContext } from "./client.ts";

/** The barrier's key, and its number of parties, which is less than the number of clients. */
export const barrierPath = "/p/a";
export const PARTIES = 2;
/** The key of the ID allocator. */
export const idsPath = "/i/a";

/** Chance that a client waits until the others have left the round. */
const WAITS_CHANCE = 0.5;

/** Clients meet at a barrier repeatedly, and allocate unique IDs in between. */
export async function runRounds(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  const ids = quorate.ids(idsPath, { block: random.integer(1, 5) });
  const allocator = recorder.nextAttempt();
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 2));
    if (stopping()) return;
    try {
      recorder.tell({ kind: "idTaken", id: await ids.next(), allocator });
      const barrier = await quorate.barrier(barrierPath, PARTIES, { timeoutMs: random.pick([500, 3_000]) });
      const { round } = barrier;
      recorder.tell({ kind: "roundEntered", round });
      recorder.tell({ kind: "idTaken", id: await ids.next(), allocator });
      await sleep(random.exponential(100));
      if (random.chance(WAITS_CHANCE)) {
        await barrier.leave({ timeoutMs: 3_000 });
        recorder.tell({ kind: "roundLeft", round });
      } else await barrier[Symbol.asyncDispose]();
    } catch (error) {
      recorder.failed("barrier", error);
    }
  }
}
