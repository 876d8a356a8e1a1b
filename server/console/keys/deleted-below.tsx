import type { Deletion, FoundDeletions } from "#common/deletions";
import { count, counted, moment } from "../parts/quantity.ts";
import type { Restoration } from "./import-plan.ts";

interface DeletedBelowProps extends Partial<FoundDeletions> {
  readonly path: string;
  readonly mayWrite: boolean;
  readonly restore: (restoration: Restoration) => void;
}

/** Shows the latest deletion below a path that is now empty, and offers to undo it. */
export function DeletedBelow({ path, latest, earlier, mayWrite, restore }: DeletedBelowProps) {
  if (latest === undefined) return null;
  const { keys, revision } = latest;
  return (
    <>
      <p class="actions" role="status">
        {counted(keys, "key")} below this path {keys === 1 ? "was" : "were"} deleted at {whenOf(latest)}.
        {mayWrite && (
          <button type="button" onClick={() => restore({ path, revision: revision - 1 })}>
            Restore {keys === 1 ? "key" : "keys"}…
          </button>
        )}
      </p>
      {earlier !== undefined && (
        <p class="hint">
          Changes lists the earlier deletions. The largest removed {counted(earlier.keys, "key")} at{" "}
          {whenOf(earlier)}.
        </p>
      )}
    </>
  );
}

function whenOf({ revision, lastRevision, timeMs }: Deletion): string {
  const revisions =
    revision === lastRevision
      ? `revision ${count(revision)}`
      : `revisions ${count(revision)} to ${count(lastRevision)}`;
  return timeMs === undefined ? revisions : `${revisions} (${moment(timeMs)})`;
}
