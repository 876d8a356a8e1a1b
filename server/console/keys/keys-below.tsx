import type { ChildrenAnswer } from "../api/messages.js";
import { addressOf } from "../frame/route.js";
import { nameOf } from "./tree.js";

/** Children of a directory that are listed with it: the tree has all. */
export const BELOW_MAX = 100;

/** Leads from a directory to what is directly below it. */
export function KeysBelow({ below: { nodes, more } }: { readonly below: ChildrenAnswer }) {
  return (
    <>
      <p class="hint">A directory without a value of its own. Below it:</p>
      <ul class="below">
        {nodes.map(({ path, isDirectory }) => (
          <li key={path}>
            <a href={addressOf("keys", path)}>{nameOf(path)}</a>
            {isDirectory === true && "/"}
          </li>
        ))}
        {more && <li class="hint">and more, which the tree and the search have</li>}
      </ul>
    </>
  );
}
