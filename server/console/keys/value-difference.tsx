import type { Entry } from "../api/messages.ts";
import { Difference } from "./difference.tsx";
import { bytesOf, shownAs, textOf } from "./value.ts";

interface ValueDifferenceProps {
  /** Undefined if the key did not exist. */
  readonly before: Entry | undefined;
  readonly after: Entry | undefined;
}

/**
 * Shows the diff of two stored values. JSON is pretty-printed first, unless that would hide the whole change.
 */
export function ValueDifference({ before, after }: ValueDifferenceProps) {
  const [old, current] = [bytesOf(before?.value), bytesOf(after?.value)];
  const shown = { before: shownAs("json", old), after: shownAs("json", current) };
  if (shown.before !== shown.after || before?.value === after?.value) return <Difference {...shown} />;
  const [oldText, currentText] = [textOf(old), textOf(current)];
  if (oldText === undefined || currentText === undefined) {
    return <p class="hint">The values differ, but are too long to compare.</p>;
  }
  return <Difference before={oldText} after={currentText} />;
}
