import type { ComponentChildren } from "preact";
import type { Me } from "../api/messages.js";

interface NothingHereProps {
  readonly me: Me;
  /** What there is none of, as a sentence without its end. */
  readonly none: string;
  /** How to get one, for who may. */
  readonly children: ComponentChildren;
}

/** Says that there is nothing to show; of the whole cluster only to who sees all of it. */
export function NothingHere({ me, none, children }: NothingHereProps) {
  if (me.administrator !== true)
    return <p class="nothing">{none} in the keys that you have permission to read.</p>;
  return (
    <p class="nothing">
      {none}. {children}
    </p>
  );
}
