import type { ChildrenResponse } from "../api/messages.ts";
import { KeyLink } from "../parts/key-link.tsx";
import { labelOf } from "./tree.ts";

/** The maximum number of children listed in a directory's panel. The tree shows all of them. */
export const BELOW_MAX = 100;

/** Links to the direct children of a directory. */
export function KeysBelow({ below: { nodes, more } }: { readonly below: ChildrenResponse }) {
  return (
    <>
      <p class="hint">This directory has no value. It contains:</p>
      <ul class="below">
        {nodes.map(({ path, isDirectory }) => (
          <li key={path}>
            <KeyLink path={path} name={labelOf(path)} />
            {isDirectory === true && "/"}
          </li>
        ))}
        {more && <li class="hint">Use the tree or the search to see the rest.</li>}
      </ul>
    </>
  );
}
