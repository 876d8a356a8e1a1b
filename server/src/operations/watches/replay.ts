import type { Node } from "../../node/node.ts";
import type { WatchSpec } from "../../node/watches/watch.ts";
import type { Change } from "../../state-machine/index.ts";
import { errorOf, RequestError } from "../errors.ts";

/**
 * Passes the changes starting at revision `from` to `each`, over several event-loop iterations. Resolves on
 * reaching the current revision or a change after `to`. The caller must check permissions.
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
