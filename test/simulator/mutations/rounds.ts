import type { Mutation } from "./mutation.js";

const barrier = "sdk/src/recipes/barriers/barrier.ts";

/** Bugs that open a barrier for the wrong parties, or allocate an ID twice. */
export const roundMutations: readonly Mutation[] = [
  {
    name: "barrier-counts-too-many",
    wrong: "a round of a barrier begins with everybody who waits, however many they are",
    violates: ["BARRIER"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/barriers/barriers.slow.test.ts"],
    edits: [{ file: barrier, find: "return waiting.slice(0, this.#parties);", replace: "return waiting;" }],
  },
  {
    name: "barrier-opens-for-who-left",
    wrong: "who gave up waiting comes into the round all the same, and the others go on without it",
    violates: ["BARRIER"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/barriers/barriers.slow.test.ts"],
    edits: [
      {
        file: barrier,
        find: "compares: parties.map(({ path, modRevision }) => compare.modRevision(path).equals(modRevision)),",
        replace: "",
      },
    ],
  },
  {
    name: "barrier-looks-once",
    wrong:
      "who waits first looks once whether enough are there, and nobody begins the round when they come later",
    violates: ["BARRIER"],
    caughtBy: "unit tests",
    // The simulator cannot catch this, because its clients always wait with a timeout.
    tests: ["sdk/src/recipes/barriers/barriers.slow.test.ts"],
    edits: [{ file: barrier, find: "    this.#opening = false;\n", replace: "" }],
  },
  {
    name: "given-up-party-stays",
    wrong: "who gives up waiting before a barrier leaves its entry, and others wait for one who is not there",
    violates: ["BARRIER"],
    caughtBy: "simulator",
    theme: "coordination",
    options: { workloads: ["rounds", "registers"] },
    edits: [{ file: barrier, find: "        withdraw(client, key, Promise.resolve(entry));\n", replace: "" }],
  },
  {
    name: "barrier-left-early",
    wrong: "who leaves a round is told that all have left when it has itself",
    violates: ["BARRIER"],
    caughtBy: "simulator",
    theme: "coordination",
    options: { workloads: ["rounds", "registers"] },
    edits: [
      {
        file: barrier,
        find: "isQueued(this.key, entry) && roundOf(entry) === this.round",
        replace: "entry.path === this.#entry.path",
      },
    ],
  },
  {
    name: "block-runs-over",
    wrong: "a client gives out one number more than it has taken",
    violates: ["IDS"],
    caughtBy: "simulator",
    theme: "coordination",
    options: { workloads: ["rounds", "registers"] },
    edits: [
      {
        file: "sdk/src/recipes/stm/id-allocator.ts",
        find: "this.#end = first + this.#block;",
        replace: "this.#end = first + this.#block + 1;",
      },
    ],
  },
  {
    name: "retrying-party-counts-twice",
    wrong: "a party enters a barrier again while the entry of its failed call is still there",
    violates: ["BARRIER"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/barriers/arrival.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/barriers/arrival.ts",
        find: "  if (earlier !== undefined) await unlessAborted(earlier);\n",
        replace: "",
      },
    ],
  },
];
