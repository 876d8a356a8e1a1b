import type { Result } from "../../../server/src/state-machine/index.ts";
import type { CommandEffect } from "./command-effect.ts";
import { sameResult } from "./same.ts";
import { violated } from "./violation.ts";

/**
 * The exactly-once (EO) invariant: a session's mutation takes effect once, and retries return the first
 * result. The result may be discarded only if its sequence number is below the client's lowest pending one.
 * This also holds across snapshots, restarts and leader changes.
 */
export class ExactlyOnce {
  readonly #results = new Map<number, Map<number, Result>>();
  // The highest `lowestPending` that each session has sent. Results with lower sequence numbers may be
  // discarded.
  readonly #lowestPending = new Map<number, number>();
  #repeated = 0;

  /** Number of retried mutations that reached the state machine again. */
  get repeated(): number {
    return this.#repeated;
  }

  /**
   * Checks an applied command, and returns whether it is a duplicate. `alive`: its session exists and belongs
   * to its user.
   */
  applied({ command, result, changes }: CommandEffect, alive: boolean): boolean {
    const { sessionId, sequence } = command;
    if (sessionId === 0) return false;
    const expired = result.kind === "error" && result.code === "SESSION_EXPIRED";
    if (expired === alive) {
      const what = alive ? "lives and is taken for expired" : "is over and took a mutation";
      violated("EO", `session ${sessionId} ${what}`, { session: sessionId, sequence, result });
    }
    if (expired) return false;
    const lowestPending = this.#lowestPending.get(sessionId) ?? 0;
    // A command's own sequence number is always pending, so it cannot allow its own result to be discarded.
    const waitedFor = Math.min(command.lowestPending, sequence);
    this.#lowestPending.set(sessionId, Math.max(lowestPending, waitedFor));
    const forgotten = result.kind === "error" && result.code === "SEQUENCE_FORGOTTEN";
    if (forgotten && sequence >= lowestPending) {
      violated("EO", `session ${sessionId} forgot mutation ${sequence}, which its client waits for`, {
        session: sessionId,
        sequence,
        lowestPending,
      });
    }
    const results = this.#resultsOf(sessionId);
    const first = results.get(sequence);
    if (first === undefined) {
      if (isKept(result)) results.set(sequence, result);
      return false;
    }
    this.#repeated += 1;
    if (changes.length > 0 || (!forgotten && !sameResult(first, result))) {
      violated("EO", `mutation ${sequence} of session ${sessionId} took effect twice`, {
        session: sessionId,
        sequence,
        first,
        again: result,
        changes: changes.map(({ key, revision }) => ({ key, revision })),
      });
    }
    return true;
  }

  #resultsOf(sessionId: number): Map<number, Result> {
    let results = this.#results.get(sessionId);
    if (results === undefined) {
      results = new Map();
      this.#results.set(sessionId, results);
    }
    return results;
  }
}

/**
 * Whether the session stores this result. Rejections before the session lookup are not stored, so a retry may
 * still be applied.
 */
function isKept(result: Result): boolean {
  if (result.kind !== "error") return true;
  switch (result.code) {
    case "SEQUENCE_FORGOTTEN":
    case "INVALID_ARGUMENT":
    case "SESSION_FULL":
    case "OVERLOADED":
      return false;
    default:
      return true;
  }
}
