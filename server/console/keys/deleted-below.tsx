import { call } from "../api/request.js";
import { count, counted } from "../parts/quantity.js";
import { useLoaded } from "../parts/use-loaded.js";
import type { Deletion } from "./import-keys.js";

interface DeletedBelowProps {
  readonly path: string;
  readonly mayWrite: boolean;
  readonly restore: (deletion: Deletion) => void;
}

/** Shows what was deleted below a path that is now empty, and offers to restore it. */
export function DeletedBelow({ path, mayWrite, restore }: DeletedBelowProps) {
  const { value } = useLoaded(
    () => call<{ readonly revision?: number; readonly keys?: number }>("deletion", { path }),
    [path],
  );
  const { revision, keys = 0 } = value ?? {};
  if (revision === undefined) return null;
  return (
    <p class="actions" role="status">
      {counted(keys, "key")} below this path {keys === 1 ? "was" : "were"} deleted at revision{" "}
      {count(revision)}.
      {mayWrite && (
        <button type="button" onClick={() => restore({ path, revision })}>
          Restore {keys === 1 ? "key" : "keys"}…
        </button>
      )}
    </p>
  );
}
