import type { Mutation } from "./mutation.js";

const readIndex = "server/src/raft/read-index.ts";
const reads = "server/src/node/requests/reads.ts";

/** Bugs that confirm a read with stale acknowledgements, or at too low an index. */
export const readMutations: readonly Mutation[] = [
  {
    name: "read-only-txn-reads-the-present",
    wrong: "each step of a read-only transaction reads the current state, not the revision of its first step",
    violates: ["READ"],
    caughtBy: "unit tests",
    tests: ["server/src/operations/large-requests.test.ts"],
    edits: [
      {
        file: "server/src/operations/reads/txn-read.ts",
        find: "range.revision === 0 ? { ...range, revision } : range",
        replace: "range",
      },
    ],
  },
  {
    name: "read-only-txn-skips-read-index",
    wrong: "a read-only transaction reads the state of its node without a read index",
    violates: ["READ"],
    caughtBy: "unit tests",
    tests: ["server/src/operations/large-requests.test.ts"],
    edits: [
      {
        file: "server/src/operations/reads/read-only-txns.ts",
        find: "node.read((failure) => {",
        replace: "((fresh) => fresh())((failure) => {",
      },
    ],
  },
  {
    name: "read-joins-round-under-way",
    wrong: "a read joins a round of heartbeats already under way",
    violates: ["READ"],
    caughtBy: "simulator",
    theme: "staleLeaders",
    edits: [
      {
        file: "server/src/raft/read-rounds.ts",
        find: "    this.#newest++;\n",
        replace: "    if (this.isEmpty) this.#newest++;\n",
      },
    ],
  },
  {
    name: "read-joins-question-under-way",
    wrong: "a read joins those of its node that wait for an index already",
    violates: ["READ"],
    caughtBy: "simulator",
    edits: [
      {
        file: reads,
        find: "    if (confirmed === undefined) this.#collected.push(done);\n",
        replace:
          "    const asked = [...this.#attempts.values()].at(-1);\n    if (confirmed === undefined) ((asked?.callers as ReadCallback[] | undefined) ?? this.#collected).push(done);\n",
      },
    ],
  },
  {
    name: "read-index-of-what-is-applied",
    wrong: "a leader confirms reads at what it has applied, not at what is committed",
    violates: ["READ"],
    caughtBy: "simulator",
    edits: [
      {
        file: readIndex,
        find: "raft.reads.open(from, context, raft.log.committed);",
        replace: "raft.reads.open(from, context, raft.log.applied);",
      },
    ],
  },
  {
    name: "request-confirms-other-reads",
    wrong: "a follower's request for a read also confirms reads that may have begun after it was sent",
    violates: ["READ"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/read-index.test.ts"],
    edits: [
      {
        file: readIndex,
        find: "  if (requester === undefined) return false;",
        replace:
          "  if (requester === undefined) return false;\n  requester.readRound = raft.reads.newestRound;\n  confirmReads(raft);",
      },
    ],
  },
  {
    name: "read-confirmed-by-its-asker-alone",
    wrong: "a follower's request for a read needs no heartbeats even where it and the leader are no majority",
    violates: ["READ", "LIN"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/read-index.test.ts"],
    edits: [{ file: readIndex, find: "Number(progress === requester)) === 1;", replace: "1) === 1;" }],
  },
  {
    name: "read-waits-for-last-attempt",
    wrong:
      "only the answer to the last attempt serves a read, so none does where each takes longer than until the next one",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/requests/reads.test.ts"],
    edits: [{ file: reads, find: "if (index === undefined && context !==", replace: "if (context !==" }],
  },
  {
    name: "kept-list-outdated",
    wrong: "a list that is kept is answered again after a key in it has changed",
    violates: ["LIN"],
    edits: [
      {
        file: "server/src/state-machine/reads/unchanged.ts",
        find: "    if (change.revision <= revision) return true;",
        replace: "    if (change.revision <= revision + 1) return true;",
      },
    ],
    caughtBy: "simulator",
  },
];
