import type { Node } from "../../node/node.js";
import type { WatchSpec } from "../../node/watches/watch.js";
import type { Change } from "../../state-machine/index.js";
import { errorOf, RequestError } from "../errors.js";

/**
 * Passes the changes from revision `from` on to `each`, over several turns, and resolves at the current
 * revision, or once a change after `to` comes. It checks no permissions: the caller must have done so.
 */
export function replay(
  node: Pick<Node, "read" | "watches">,
  spec: WatchSpec,
  from: number,
  each: (changes: readonly Change[]) => void,
  to = Number.POSITIVE_INFINITY,
): Promise<void> {
  return new Promise((resolve, reject) => {
    node.read((failure) => {
      if (failure !== undefined) return reject(errorOf(failure));
      const finish = (): void => {
        node.watches.remove(watch);
        resolve();
      };
      const watch = node.watches.add({ ...spec, progress: true }, from, {
        blocked: false,
        events(changes, revision) {
          each(changes);
          if (revision > to) finish();
        },
        // The first progress notification comes after the whole history.
        progress: finish,
        end: (code, message, revision) => reject(new RequestError(code, message, revision)),
      });
    });
  });
}
