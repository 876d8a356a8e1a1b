import type { Mutation } from "./mutation.ts";

const readIndex = "server/src/raft/read-index.ts";
const reads = "server/src/node/requests/reads.ts";

/** Bugs that confirm a read with stale acknowledgements, or at too low an index. */
export const readMutations: readonly Mutation[] = [
  {
    name: "read-joins-round-under-way",
    wrong: "a read joins a round of heartbeats already under way",
    violates: ["READ"],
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
    edits: [
      {
        file: readIndex,
        find: "raft.reads.open(from, context, raft.log.committed);",
        replace: "raft.reads.open(from, context, raft.log.applied);",
      },
    ],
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
  },
];
