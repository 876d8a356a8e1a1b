import type { ComponentChildren } from "preact";
import type { Me } from "../api/messages.ts";
import { NoMatch } from "../parts/use-filter.tsx";
import type { Loaded } from "../parts/use-loaded.ts";
import { Waiting } from "../parts/waiting.tsx";

interface SearchSummaryProps {
  readonly me: Me;
  readonly search: Loaded<{ readonly isAll?: boolean }>;
  /** The text of the filter, and the number of items that it lets through. */
  readonly filter: string;
  readonly shown: number;
  /** The start of the empty-state sentence, which names what is missing. */
  readonly none: string;
  /** Instructions for creating an item, for users with permission. */
  readonly children: ComponentChildren;
}

/**
 * Says that a search is running, failed, stopped early or found nothing. It claims that the cluster has no
 * items only after a complete search by a user who may see everything.
 */
export function SearchSummary({ me, search, filter, shown, none, children }: SearchSummaryProps) {
  if (search.value?.isAll === false) {
    return (
      <>
        {search.problem !== undefined && <Waiting of={search} />}
        <p class={shown === 0 ? "nothing" : "hint"}>
          This list may be incomplete: only some of the keys were searched. Type a /path to search there.
        </p>
      </>
    );
  }
  if (search.value === undefined || search.problem !== undefined) return <Waiting of={search} />;
  if (shown > 0) return null;
  if (filter !== "") return <NoMatch />;
  if (me.administrator !== true)
    return <p class="nothing">{none} in the keys that you have permission to read.</p>;
  return (
    <p class="nothing">
      {none}. {children}
    </p>
  );
}
