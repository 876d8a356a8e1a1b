import type { Mutation } from "./mutation.js";

const permitWait = "sdk/src/recipes/locks/permit-wait.ts";
const detached = "sdk/src/recipes/locks/detached-lock.ts";
const withLock = "sdk/src/recipes/locks/with-lock.ts";
const contender = "sdk/src/recipes/ownership/contender.ts";

/** Bugs in semaphores, detached locks and `withLock`. */
export const lockMutations: readonly Mutation[] = [
  {
    name: "silence-reported-as-busy",
    wrong: "a timeout says that the lock is busy although no node responded",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/wait-account.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/wait-account.ts",
        find: '{ reason: "no-response", key }',
        replace: '{ reason: "busy", key, holder: undefined, holding: 1, waiting: 0, isPartial: false }',
      },
    ],
  },
  {
    name: "every-timeout-surveys-the-queue",
    wrong: "the waiters of a client do not share the reads that explain their timeouts",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/wait-account.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/queue-survey.ts",
        find: "reads.get(name) ?? start()",
        replace: "start()",
      },
    ],
  },
  {
    name: "mixed-kinds-not-reported",
    wrong: "a mutex on the key of a read-write lock emits no warning",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/wait-account.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/queue-wait.ts",
        find: "!turn.shared && turn.lock === undefined",
        replace: "turn.shared",
      },
    ],
  },
  {
    name: "unavailable-request-joins-the-queue",
    wrong: "a request with ifAvailable that fails makes a compatible one fail too",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/web-locks/lock-manager.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/locks/read-write-lock.ts",
        find: "rules.blocking === false ? conflicting : []",
        replace: "conflicting.slice(0, 0)",
      },
    ],
  },
  {
    name: "web-lock-names-collide",
    wrong: "two names of the Web Locks interface share a lock",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/web-locks/lock-manager.slow.test.ts"],
    edits: [{ file: "sdk/src/recipes/web-locks/web-lock-names.ts", find: "/[%/", replace: "/[/" }],
  },
  {
    name: "web-lock-ignores-the-other-mode",
    wrong: "a lock manager grants shared and exclusive requests together",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "coordination",
    options: { workloads: ["sharedLocks"] },
    edits: [
      {
        file: "sdk/src/recipes/locks/read-write-lock.ts",
        find: "others: [other]",
        replace: "others: rules.onQueued ? [] : [other]",
      },
    ],
  },
  {
    name: "permit-taken-without-the-turn",
    wrong: "a waiter takes a permit although its queue entry was deleted after it counted",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/locks/shared-locks.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/turn.ts",
        find: "[compare.createRevision(replaces.path).equals(replaces.token)]",
        replace: "[]",
      },
    ],
  },
  {
    name: "permits-miscounted",
    wrong: "a semaphore gives one permit too many",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "coordination",
    edits: [
      {
        file: permitWait,
        find: "if (holders.length + ahead.length < permits) break;",
        replace: "if (holders.length + ahead.length <= permits) break;",
      },
    ],
  },
  {
    name: "earlier-waiters-not-counted",
    wrong: "a waiter reserves no permits for the waiters ahead of it",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "coordination",
    edits: [{ file: permitWait, find: "holders.length + ahead.length", replace: "holders.length" }],
  },
  {
    name: "new-holder-not-counted",
    wrong: "a waiter that follows the semaphore forgets an earlier waiter that became a holder",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "coordination",
    edits: [{ file: permitWait, find: "before.add(event.path);", replace: "continue;" }],
  },
  {
    name: "detached-lock-released-by-its-acquirer",
    wrong: "the client that detaches a lock also deletes its entry",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "coordination",
    edits: [{ file: detached, find: "contender.detach();", replace: "void contender.release();" }],
  },
  {
    name: "detached-lock-not-renewed",
    wrong: "renewLock reports success without restarting the TTL",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "coordination",
    edits: [
      {
        file: detached,
        find: "await client.keepLeaseAlive(lease, { ...options, ...left() })",
        replace: "1_000",
      },
    ],
  },
  {
    name: "detached-lock-stays-on-its-session",
    wrong: "a detached lock ends with the session that acquired it",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/locks/detached-lock.slow.test.ts"],
    edits: [
      {
        file: detached,
        find: "{ lease, fence: lock, signal }",
        replace: '{ lease: "session", fence: lock, signal }',
      },
    ],
  },
  {
    name: "deleted-lock-detached",
    wrong: "lockDetached returns a lock whose entry was deleted meanwhile",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/locks/detached-lock.slow.test.ts"],
    edits: [{ file: detached, find: "{ lease, fence: lock, signal }", replace: "{ lease, signal }" }],
  },
  {
    name: "with-lock-hides-a-loss",
    wrong: "withLock resolves although the lock was lost while the work ran",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/locks/with-lock.slow.test.ts"],
    edits: [{ file: withLock, find: "if (loss !== undefined) throw withUnknownOutcome(loss);", replace: "" }],
  },
  {
    name: "hung-holder-keeps-its-lock",
    wrong: "holdMaxMs rejects the call, but does not abort the work",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/schedule/every-cron.slow.test.ts"],
    edits: [
      {
        file: contender,
        find: "      this.#end(reason);\n      return reason;",
        replace: "      return reason;",
      },
    ],
  },
  {
    name: "error-after-a-loss-ends-the-recipe",
    wrong: "a library's error after a lost leadership ends runWhileLeading",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/run-failure.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/run-failure.ts",
        find: "if (isCausedByAbort(cause, signal)) return undefined;",
        replace: "if (isCausedByAbort(cause, signal)) return undefined;\n  if (signal.aborted) throw cause;",
      },
    ],
  },
];
