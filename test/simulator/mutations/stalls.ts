import type { Mutation } from "./mutation.ts";

const raft = "server/src/raft/raft.ts";

/** Bugs in handling links that deliver heartbeats but not entries. */
export const stallMutations: readonly Mutation[] = [
  {
    name: "stalled-follower-not-told",
    wrong: "a follower that receives heartbeats but no entries stays ready and keeps its watches",
    violates: ["HEALTH", "PROGRESS"],
    theme: "narrowLinks",
    edits: [
      {
        file: "server/src/raft/core.ts",
        find: "      const { isStalled } = progress.stall;",
        replace: "      const isStalled = false;",
      },
    ],
  },
  {
    name: "stalled-leader-stays",
    wrong: "a leader whose entries reach no majority keeps leading while its heartbeats do",
    violates: ["HEALTH", "PROGRESS"],
    theme: "narrowLinks",
    edits: [{ file: raft, find: "if (!replicatesToMajority(core)) {", replace: "if (false) {" }],
  },
  {
    name: "slow-link-taken-for-stall",
    wrong: "a follower counts as stalled when its entries take long, although no connection broke",
    violates: ["CALM"],
    theme: "largeValues",
    edits: [
      {
        file: "server/src/raft/stall.ts",
        find: "    this.#waitedTicks++;\n",
        replace: "    this.#waitedTicks++;\n    this.failed();\n",
      },
    ],
  },
];
