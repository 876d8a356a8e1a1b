import type { Mutation } from "./mutation.ts";

const node = "server/src/node/node.ts";

/** Bugs that occur while a large change is only partly applied or partly written to disk. */
export const stepMutations: readonly Mutation[] = [
  {
    name: "reads-do-not-wait-for-the-end",
    wrong: "reads of a node go on while an entry is applied in part",
    violates: ["ASSERT"],
    edits: [
      {
        file: "server/src/node/requests/apply-barrier.ts",
        find: "    if (this.#isOpen) read();",
        replace: "    if (this.#waiting.length === 0) read();",
      },
      {
        file: "server/src/node/requests/requests.ts",
        find: "else if (!applyBarrier.isOpen)",
        replace: "else if (applyBarrier === undefined)",
      },
    ],
  },
  {
    name: "read-index-answered-between-steps",
    wrong: "a linearizable read is served from a state that holds a part of the next entry",
    violates: ["ASSERT"],
    edits: [{ file: node, find: "this.#deferred.push(ready);", replace: "this.#serveFromState(ready);" }],
  },
];
