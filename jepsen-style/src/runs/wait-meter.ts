import type { Api } from "../apis/api.ts";
import type { Completion } from "../workloads/workload.ts";

/** The longest time that one client waited to be served. */
export interface ClientWait {
  readonly client: number;
  readonly workload: string;
  readonly api: Api;
  /** Whether the client was given only one node, so that it had to wait for that node. */
  readonly pinned: boolean;
  readonly longestWaitMs: number;
}

/** The errors of operations that no node served. */
const unserved = /^(NO_QUORUM|UNAVAILABLE|DEADLINE_EXCEEDED|CANCELLED|SESSION_EXPIRED|OVERLOADED)\b/;

/**
 * Measures a client's waits. A wait lasts through timeouts and reconnects, until an operation is served. Time
 * that an operation then waits on purpose, as for a held lock, does not count.
 */
export class WaitMeter {
  #sinceMs: number | undefined;
  #longestMs = 0;
  #hasFailed = false;
  #carriedMs = 0;

  /** The longest wait so far, in milliseconds, including one that has not ended. */
  get longestMs(): number {
    return Math.round(this.#longestMs);
  }

  /** Records that the client starts an operation, or starts to connect for one. */
  began(nowMs: number): void {
    this.#sinceMs ??= nowMs - this.#carriedMs;
  }

  /** Records the end of an operation, or with undefined that the client could not connect. */
  ended(completion: Completion | undefined, nowMs: number): void {
    const waitedMs = nowMs - (this.#sinceMs ?? nowMs) - (completion?.ownWaitMs ?? 0);
    this.#longestMs = Math.max(this.#longestMs, waitedMs);
    const isRejected = completion?.type === "fail" && !unserved.test(String(completion.error));
    const isServed = completion?.type === "ok" || isRejected || completion?.ownWaitMs !== undefined;
    const isInterrupted = !isServed && completion?.expected === true;
    if (!isInterrupted) this.#hasFailed = !isServed;
    if (this.#hasFailed) return;
    // An interrupted wait continues with the next operation, without the client's pause until then.
    this.#carriedMs = isInterrupted ? waitedMs : 0;
    this.#sinceMs = undefined;
  }
}

/** Lists the waits of the clients that know all nodes, and of those that are pinned to one. */
export function describeWaits(waits: readonly ClientWait[]): string {
  const groups = [false, true].map((pinned) => {
    const each = waits.filter((wait) => wait.pinned === pinned).map(({ longestWaitMs }) => longestWaitMs);
    return each.length === 0 ? [] : `${each.join(", ")} ms ${pinned ? "with one node" : "with all nodes"}`;
  });
  return groups.flat().join("; ");
}
