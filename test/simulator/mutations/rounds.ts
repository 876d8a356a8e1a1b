import type { Mutation } from "./mutation.ts";

const barrier = "sdk/src/recipes/barriers/barrier.ts";

/** Bugs that open a barrier for the wrong parties, or allocate an ID twice. */
export const roundMutations: readonly Mutation[] = [
  {
    name: "given-up-party-stays",
    wrong: "who gives up waiting before a barrier leaves its entry, and others wait for one who is not there",
    violates: ["BARRIER"],
    theme: "coordination",
    options: { workloads: ["rounds", "registers"] },
    edits: [{ file: barrier, find: "        withdraw(client, key, Promise.resolve(entry));\n", replace: "" }],
  },
  {
    name: "barrier-left-early",
    wrong: "who leaves a round is told that all have left when it has itself",
    violates: ["BARRIER"],
    theme: "coordination",
    options: { workloads: ["rounds", "registers"] },
    edits: [
      {
        file: barrier,
        find: "isSequentialEntry(this.key, entry) && roundOf(entry) === this.round",
        replace: "entry.path === this.#entry.path",
      },
    ],
  },
  {
    name: "block-runs-over",
    wrong: "a client gives out one number more than it has taken",
    violates: ["IDS"],
    theme: "coordination",
    options: { workloads: ["rounds", "registers"] },
    edits: [
      {
        file: "sdk/src/recipes/stm/id-allocator.ts",
        find: "this.#end = record.next;",
        replace: "this.#end = record.next + 1;",
      },
    ],
  },
];
