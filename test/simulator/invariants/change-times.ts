import type { LogPosition } from "../../../server/src/raft/index.ts";
import { type Change, timeOfChange } from "../../../server/src/state-machine/index.ts";
import type { Append } from "../observation.ts";
import { violated } from "./violation.ts";

/** The feature level at which changes have times, and puts may have a TTL. */
export const TIMED_LEVEL = 16;

/**
 * TIME: a change has the time that its leader's wall clock showed when it appended the entry, whatever any
 * clock showed before. Below feature level 16, it has none. HASH, LIN and WATCH compare the times that other
 * nodes, restarts, snapshots and clients have for it.
 */
export class ChangeTimes {
  readonly #appends = new Map<string, Append>();
  /** Number of changes with a time. */
  timed = 0;

  appended({ index, term }: LogPosition, append: Append): void {
    this.#appends.set(`${term} ${index}`, append);
  }

  /** Returns when an entry with commands was appended by its leader. */
  appendOf({ index, term }: LogPosition): Append {
    const append = this.#appends.get(`${term} ${index}`);
    if (append === undefined) violated("SMS", `no leader appended entry ${index}`, { index, term });
    return append;
  }

  /** Checks the changes of an entry that the cluster applied at `level`. */
  check(entry: LogPosition, changes: readonly Change[], level: number): void {
    for (const change of changes) {
      const expected = level < TIMED_LEVEL ? undefined : this.appendOf(entry).wallMs;
      const found = timeOfChange(change);
      if (found !== expected) {
        const { key, revision } = change;
        violated(
          "TIME",
          `the change of ${key} at revision ${revision} has the time ${found}, not ${expected}`,
          { key, revision, level },
        );
      }
      if (found !== undefined) this.timed += 1;
    }
  }
}
