import type { Mutation } from "./mutation.js";

const node = "server/src/node/node.ts";
const lessor = "server/src/node/leases/lessor.ts";

/** Bugs that occur while a large change is only partly applied or partly written to disk. */
export const stepMutations: readonly Mutation[] = [
  {
    name: "reads-do-not-wait-for-the-end",
    wrong: "reads of a node go on while an entry is applied in part",
    violates: ["ASSERT"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
    edits: [{ file: node, find: "this.#deferred.push(ready);", replace: "this.#serveFromState(ready);" }],
  },
  {
    name: "users-read-between-steps",
    wrong: "a change of users reads the state in the turn that has begun a large entry, and stalls the node",
    violates: ["ASSERT"],
    caughtBy: "unit tests",
    tests: ["server/src/operations/auth/auth-store.test.ts"],
    edits: [
      {
        file: "server/src/operations/auth/auth-store.ts",
        find: "begun the next entry.\n    await this.#node.entryApplied();\n",
        replace: "begun the next entry.\n",
      },
    ],
  },
  {
    name: "part-of-an-entry-shown",
    wrong: "who reads the state between two steps of an entry sees a part of it",
    violates: ["ASSERT"],
    caughtBy: "unit tests",
    tests: ["server/src/state-machine/steps.test.ts"],
    edits: [
      {
        file: "server/src/state-machine/state-machine.ts",
        find: "    this.#underWay?.finish();\n",
        replace: "",
      },
    ],
  },
  {
    name: "keepalives-wait-for-the-end",
    wrong: "a keepalive is not answered while an entry is applied in steps",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/node.slow.test.ts"],
    edits: [{ file: node, find: "    reads.requestUrgent(performance.now());\n", replace: "" }],
  },
  {
    name: "revoked-lease-renewed-between-steps",
    wrong: "a keepalive succeeds for a lease whose revocation is committed and not applied yet",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/node.slow.test.ts"],
    edits: [{ file: lessor, find: "revocations.has(id) || ", replace: "" }],
  },
  {
    name: "replaced-leader-renews-between-steps",
    wrong: "a leader that was replaced in the middle of an entry renews leases on its old timers",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/leases/lessor.test.ts"],
    edits: [{ file: lessor, find: " || raft.leader !== self || raft.term !== clock.term", replace: "" }],
  },
];
