import type { Logger } from "pino";
import type { StateMachine } from "../../state-machine/index.ts";
import { RequestError, rollbackMessage } from "../errors.ts";

/** Minimum milliseconds between two log messages, since every client may report the same loss. */
const LOG_INTERVAL_MS = 60_000;

/**
 * Detects, from the revisions that clients have seen, that the cluster lost acknowledged writes within one
 * history. That happens if all data directories are replaced by older copies, or disks lose synced data. A
 * node cannot detect it alone.
 */
export class LostRevisions {
  readonly #logger: Logger;
  #loggedMs = Number.NEGATIVE_INFINITY;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Returns an error if a client has seen a revision of this history that the cluster lacks. The state must
   * be at least as new as the request, or lag would look like data loss.
   */
  problemOf(
    { revision, historyId }: Pick<StateMachine, "revision" | "historyId">,
    seen: number,
  ): RequestError | undefined {
    if (seen <= revision) return undefined;
    const what = `${rollbackMessage}: its data ends at revision ${revision} of history ${historyId}, but a client has seen revision ${seen}`;
    const nowMs = performance.now();
    if (nowMs - this.#loggedMs >= LOG_INTERVAL_MS) {
      this.#loggedMs = nowMs;
      this.#logger.error(
        { revision, seen },
        `${what}: the data directories were replaced with older copies, or disks lost synced writes. Restart every application that uses the cluster`,
      );
    }
    return new RequestError(
      "HISTORY_CHANGED",
      `${what}: sessions, locks and data read since then are no longer valid; reconnect and read again`,
      seen,
    );
  }
}
