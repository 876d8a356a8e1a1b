import type { ChildrenResponse } from "../api/messages.js";
import { KeyLink } from "../parts/key-link.js";
import { nameOf } from "./tree.js";

/** Children of a directory that are listed with it: the tree has all. */
export const BELOW_MAX = 100;

/** Leads from a directory to what is directly below it. */
export function KeysBelow({ below: { nodes, more } }: { readonly below: ChildrenResponse }) {
  return (
    <>
      <p class="hint">This directory has no value. It contains:</p>
      <ul class="below">
        {nodes.map(({ path, isDirectory }) => (
          <li key={path}>
            <KeyLink path={path} name={nameOf(path)} />
            {isDirectory === true && "/"}
          </li>
        ))}
        {more && <li class="hint">Use the tree or the search to see the rest.</li>}
      </ul>
    </>
  );
}
