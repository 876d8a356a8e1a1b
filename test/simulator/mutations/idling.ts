import type { Mutation } from "./mutation.js";

/** Bugs in the work that an idle node saves. Most shift a deadline by less than the simulator tolerates. */
export const idlingMutations: readonly Mutation[] = [
  {
    name: "slept-ticks-counted-after-input",
    wrong: "the ticks of a sleep count against a timer that a later message has reset",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/turns.test.ts"],
    edits: [
      { file: "server/src/node/turns.ts", find: "    this.guard(() => this.#countTicks());\n", replace: "" },
    ],
  },
  {
    name: "sleep-never-shortened",
    wrong: "a node sleeps on although input has left it something to do",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/turns.test.ts"],
    edits: [
      {
        file: "server/src/node/turns.ts",
        find: "if (ticks >= sleep.ticks) return;",
        replace: "if (ticks >= 0) return;",
      },
    ],
  },
  {
    name: "sleeps-through-heartbeat",
    wrong: "a leader sleeps past the tick of its next heartbeat",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/idle-ticks.test.ts"],
    edits: [
      {
        file: "server/src/raft/raft.ts",
        find: "(this.isLeader ? this.#core.ticksSinceHeartbeat : 0)",
        replace: "0",
      },
    ],
  },
  {
    name: "sleeps-through-early-campaign",
    wrong: "a follower sleeps although its leader's connections have closed",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/idle-ticks.test.ts"],
    edits: [{ file: "server/src/raft/raft.ts", find: " || early.isNext", replace: "" }],
  },
  {
    name: "sleeps-through-expiry",
    wrong: "a leader sleeps past the deadline of a lease",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/idle-node.slow.test.ts"],
    edits: [
      {
        file: "server/src/node/leases/lessor.ts",
        find: "return this.#clock.dueMs - performance.now();",
        replace: "return 1_000;",
      },
    ],
  },
  {
    name: "keepalive-of-any-term-confirms",
    wrong: "a keepalive that was forwarded in another term confirms the leadership",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/read-index.test.ts"],
    edits: [{ file: "server/src/raft/raft.ts", find: " && term === core.term", replace: "" }],
  },
  {
    name: "keepalive-of-minority-confirms",
    wrong: "a forwarded keepalive confirms the leadership although two nodes are no majority",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/read-index.test.ts"],
    edits: [{ file: "server/src/raft/raft.ts", find: " && confirmsItself(core, from)", replace: "" }],
  },
  {
    name: "forwarded-keepalive-overtakes-revocation",
    wrong: "a forwarded keepalive is answered from a state that lacks committed entries",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/read-index.test.ts"],
    edits: [
      { file: "server/src/raft/raft.ts", find: " && core.log.applied >= core.log.committed", replace: "" },
    ],
  },
  {
    name: "shared-quorum-check-delays-report",
    wrong: "clients learn of a lost quorum later because their heartbeats shared a check",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/api/native/heartbeats.slow.test.ts"],
    edits: [
      {
        file: "server/src/api/native/heartbeats.ts",
        find: "wait.dueAtMs -= this.#deferredMs",
        replace: "wait.dueAtMs -= 0",
      },
    ],
  },
  {
    name: "restarted-member-not-compared",
    wrong: "a member that has agreed on a hash is not asked again after its restart",
    violates: ["HASH"],
    caughtBy: "unit tests",
    tests: ["server/src/node/state-check/state-agreement.test.ts"],
    edits: [
      {
        file: "server/src/node/state-check/state-agreement.ts",
        find: "?.hashes.delete(member)",
        replace: "?.hashes.has(member)",
      },
    ],
  },
];
