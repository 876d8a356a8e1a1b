import type { Mutation } from "./mutation.js";

const raft = "server/src/raft/raft.ts";

/** Bugs in handling links that deliver heartbeats but not entries. */
export const stallMutations: readonly Mutation[] = [
  {
    name: "stalled-follower-not-told",
    wrong: "a follower that receives heartbeats but no entries stays ready and keeps its watches",
    violates: ["HEALTH", "PROGRESS"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
    theme: "narrowLinks",
    edits: [{ file: raft, find: "if (!replicatesToMajority(core)) {", replace: "if (false) {" }],
  },
  {
    name: "slow-link-taken-for-stall",
    wrong: "a follower counts as stalled when its entries take long, although no connection broke",
    violates: ["CALM"],
    caughtBy: "simulator",
    theme: "largeValues",
    edits: [
      {
        file: "server/src/raft/stall.ts",
        find: "    this.#waitedTicks++;\n",
        replace: "    this.#waitedTicks++;\n    this.failed();\n",
      },
    ],
  },
  {
    name: "stalled-leader-campaigns-at-once",
    wrong: "a leader that stepped down because of a stall competes in the next election",
    violates: ["PROGRESS"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/stall.test.ts"],
    edits: [
      { file: raft, find: "core.ticks + STAND_BACK_TIMEOUTS * core.config.electionTicks", replace: "0" },
    ],
  },
];
