import type { Mutation } from "./mutation.js";

const renewing = "sdk/src/lease/renewing.ts";

/** Bugs that expire sessions and leases although their client is running and can reach a majority. */
export const sessionMutations: readonly Mutation[] = [
  {
    name: "keepalive-refused-for-load",
    wrong: "a keepalive needs a place among the reads that wait at the leader",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/requests/reads.test.ts"],
    edits: [
      {
        file: "server/src/node/requests/reads.ts",
        find: "if (!isKeepAlive && this.#count >=",
        replace: "if (this.#count >=",
      },
    ],
  },
  {
    name: "keepalive-gives-up-when-refused",
    wrong: "a keepalive that one node refuses is not sent to another, and not again",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/lease/keep-alives.slow.test.ts"],
    edits: [
      {
        file: renewing,
        find: "final.has(error.code)",
        replace: "this.#limits.timeoutMs > 0",
      },
    ],
  },
  {
    name: "keepalive-waits-for-a-silent-node",
    wrong: "a keepalive goes by a second node only when the first has refused it",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/lease/renewing.test.ts"],
    edits: [
      {
        file: renewing,
        find: "this.#callAfter(hedgeDelayMs + Math.min(pacing.reconnectWindowMs, timeoutMs / 4));",
        replace: "this.#callAfter(timeoutMs);",
      },
    ],
  },
  {
    name: "suspend-not-counted",
    wrong: "a client counts no time while its machine is suspended, and believes in a lease that has ended",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/lease/lease-clock.test.ts"],
    edits: [
      { file: "sdk/src/lease/lease-clock.ts", find: "    this.#validUntilMs -= sleptMs;\n", replace: "" },
    ],
  },
  {
    name: "first-call-to-an-ended-session",
    wrong: "after a standstill, the first call goes to a session that the servers have ended",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/client/process-pause.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/session/session-succession.ts",
        find: "this.isReopening || this.#current.isInDoubt;",
        replace: "this.isReopening;",
      },
    ],
  },
  {
    name: "patience-whatever-the-ttl",
    wrong: "a keepalive is as patient with a silent node as a long session bears",
    violates: ["LEASE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/lease/lease-keeper.test.ts"],
    edits: [
      {
        file: "sdk/src/lease/lease-keeper.ts",
        find: "return Math.min(ttlMs / NODES_PER_TTL, bounds.keepAliveHedgeDelayMaxMs);",
        replace: "return Math.max(ttlMs / NODES_PER_TTL, bounds.keepAliveHedgeDelayMaxMs);",
      },
    ],
  },
  {
    name: "recipe-ends-when-calls-pile-up",
    wrong: "a long-running recipe ends when too many calls wait for the next session",
    violates: ["CODE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/next-session.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/next-session.ts",
        find: "}),\n    signal,",
        replace: "}),\n    AbortSignal.abort(),",
      },
    ],
  },
];
