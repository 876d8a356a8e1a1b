import type { Found } from "../api/messages.js";

/** Says that a search by directories may have missed some. */
export function NotAll({ isAll }: Pick<Found<unknown>, "isAll">) {
  return isAll ? null : (
    <p class="hint">This list may be incomplete: large directories are searched only in part.</p>
  );
}
