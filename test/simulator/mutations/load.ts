import type { Mutation } from "./mutation.ts";

const APPLIER = "server/src/state-machine/applier.ts";

/** Bugs that appear only with many clients or lock contenders. */
export const loadMutations: readonly Mutation[] = [
  {
    name: "every-contender-notified",
    wrong: "a node notifies every contender for a lock, not only the next holder",
    violates: ["MUTEX"],
    theme: "queues",
    edits: [
      {
        file: "server/src/operations/watches/lock-waiters.ts",
        find: "    this.#check(group);\n    return",
        replace: "    waiter.acquired(this.#node.machine.revision);\n    return",
      },
    ],
  },
  {
    name: "write-order-unchecked",
    wrong: "members apply a session's writes in log order, although retries reorder them",
    violates: ["ORDER"],
    theme: "pipelines",
    edits: [
      { file: APPLIER, find: "if (command.after !== undefined) {", replace: "if (command.after === -1) {" },
    ],
  },
];
