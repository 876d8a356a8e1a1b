import { shellWord } from "#common/shell-word";
import { count, counted } from "../parts/quantity.ts";
import { visibleName } from "../parts/visible-name.ts";
import type { Plan, Restoration } from "./import-plan.ts";

/** The number of keys that a list names. */
const NAMED = 12;

/** Names the first of some keys. */
export function named(paths: readonly string[]): string {
  const more = paths.length > NAMED ? ` and ${count(paths.length - NAMED)} more` : "";
  return `${paths.slice(0, NAMED).map(visibleName).join(", ")}${more}`;
}

interface ImportPreviewProps {
  readonly plan: Plan;
  /** Where the keys come from, unless from a file. */
  readonly restoration: Restoration | undefined;
}

/** Shows which keys an import would write, and which it would leave alone. */
export function ImportPreview({ plan: { due, same, left }, restoration }: ImportPreviewProps) {
  const added = due.filter(({ present }) => present === undefined).length;
  const expiring = due.filter(({ fields }) => fields.ttlMs !== undefined).length;
  return (
    <>
      <p role="status">
        <strong>
          {count(added)} new, {count(due.length - added)} changed
        </strong>
        , {count(same)} unchanged. Other keys are not affected.
        {expiring > 0 && ` ${counted(expiring, "key")} will expire when the rest of the TTL has passed.`}
      </p>
      {left.lease.length > 0 && (
        <p class="banner risky">
          Left alone, because the TTL or lease has ended, or a client holds it: {named(left.lease)}. To write
          them as permanent keys, use <code>quorate import --leased</code>.
        </p>
      )}
      {left.recipe.length > 0 && (
        <p class="banner risky">
          Left alone, so that no ID or work is repeated: {named(left.recipe)}. To write them, use{" "}
          <code>{commandWithRecipes(restoration)}</code>.
        </p>
      )}
      <ul class="paths">
        {due.slice(0, NAMED).map(({ exported: { key } }) => (
          <li key={key}>{visibleName(key)}</li>
        ))}
        {due.length > NAMED && <li>and {count(due.length - NAMED)} more</li>}
      </ul>
    </>
  );
}

function commandWithRecipes(restoration: Restoration | undefined): string {
  if (restoration === undefined) return "quorate import --recipes PATH";
  const path = shellWord(restoration.path);
  return `quorate export ${path} --revision ${restoration.revision} | quorate import --recipes ${path}`;
}
