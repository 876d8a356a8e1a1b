import { type Leadership, QuorateError } from "#sdk";
import { contenderValue } from "../invariants/queue-entries.ts";
import { currentWorld } from "../world/world.ts";
import { onAbort } from "./abort-signal.ts";
import type { ClientContext } from "./client.ts";
import { fencedPut } from "./locks.ts";

/** The key of the election. */
export const electionPath = "/e/a";

/** Chance that a leader announces a new value. */
const PROCLAIMS_CHANCE = 0.5;

/** Campaigns in a shared election, and makes fenced writes while it is the leader. */
export async function runElections(context: ClientContext): Promise<void> {
  const { quorate, recorder, random, thinkMs, stopping, sleep } = context;
  while (!stopping()) {
    await sleep(random.exponential(thinkMs * 3));
    if (stopping()) return;
    const attempt = recorder.nextAttempt();
    recorder.tell({ kind: "lockWaiting", attempt, path: electionPath });
    try {
      const leadership = await quorate.campaign(electionPath, contenderValue(attempt), { timeoutMs: 3_000 });
      const { token } = leadership;
      recorder.tell({ kind: "lockGranted", attempt, path: electionPath, token });
      onAbort(leadership.signal, () => recorder.tell({ kind: "lockLost", attempt, path: electionPath }));
      await fencedPut(context, { key: electionPath, token });
      await sleep(random.exponential(500));
      if (!leadership.signal.aborted) recorder.tell({ kind: "stillOwned", path: electionPath, token });
      if (random.chance(PROCLAIMS_CHANCE)) {
        await proclaim(context, leadership, attempt);
      }
      await leadership.resign();
      recorder.tell({ kind: "lockReleased", attempt, path: electionPath });
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      recorder.tell({ kind: "lockFailed", attempt, path: electionPath, code: error.code });
    }
  }
}

/** Proclaims a new value. A failure does not end the leadership. */
async function proclaim({ recorder }: ClientContext, leadership: Leadership, attempt: number): Promise<void> {
  const { token } = leadership;
  const sentMs = currentWorld().nowMs;
  try {
    await leadership.proclaim(`${contenderValue(attempt)}, at work`);
    recorder.tell({ kind: "proclaimed", attempt, path: electionPath, token, sentMs });
  } catch (error) {
    recorder.failed("proclaim", error);
  }
}
