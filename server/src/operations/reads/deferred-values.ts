import { type Entry, type StateMachine, StoredEntry } from "../../state-machine/index.ts";
import { errorOf } from "../errors.ts";
import { keyRange } from "../ranges.ts";

/** Turns an entry that was read at `revision` without its large value into one that loads it on each use. */
export type DeferValue = (entry: StoredEntry, revision: number) => Entry;

/**
 * Defers values through reads of the current state machine, which stay valid across snapshots. `hold` must
 * keep a revision from automatic compaction for a while. Using a value throws COMPACTED if it is gone
 * nevertheless, and is not allowed while an entry is partly applied.
 */
export function valueDeferrer(
  machine: () => Pick<StateMachine, "read" | "compactedRevision">,
  hold: (revision: number) => void,
): DeferValue {
  return (entry, revision) => {
    const range = keyRange(entry.key);
    // `value` must not refer to `entry`, which holds the change log of the state that it was read from.
    const { modRevision } = entry;
    const value = (): Entry["value"] => {
      hold(revision);
      // A compaction keeps the version that is still current.
      const isCompacted = revision < machine().compactedRevision;
      const found = machine().read({ ...range, revision: isCompacted ? 0 : revision });
      if (found.kind === "error") throw errorOf(found);
      const version = found.entries[0]?.entry;
      if (version?.modRevision === modRevision) return version.value;
      const message = `revision ${revision} was compacted while its values were being sent`;
      throw errorOf({ kind: "error", code: "COMPACTED", message, revision: machine().compactedRevision });
    };
    return new StoredEntry(entry, entry.seq, entry.valueLength, { value });
  };
}
