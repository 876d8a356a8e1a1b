import type { ComponentChildren } from "preact";
import type { Me } from "../api/messages.js";

interface EmptyStateProps {
  readonly me: Me;
  /** The start of the empty-state sentence, which names what is missing. */
  readonly none: string;
  /** Instructions for creating an item, for users with permission. */
  readonly children: ComponentChildren;
}

/** An empty state. It claims that the whole cluster has no items only if the user may see everything. */
export function EmptyState({ me, none, children }: EmptyStateProps) {
  if (me.administrator !== true)
    return <p class="nothing">{none} in the keys that you have permission to read.</p>;
  return (
    <p class="nothing">
      {none}. {children}
    </p>
  );
}
