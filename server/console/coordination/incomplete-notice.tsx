import type { Found } from "../api/messages.js";

/** A notice that the directory search may be incomplete. */
export function IncompleteNotice({ isAll }: Pick<Found<unknown>, "isAll">) {
  return isAll ? null : (
    <p class="hint">This list may be incomplete: large directories are searched only in part.</p>
  );
}
