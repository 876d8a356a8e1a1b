import type { Mutation } from "./mutation.js";

const permitWait = "sdk/src/recipes/locks/permit-wait.ts";
const detached = "sdk/src/recipes/locks/detached-lock.ts";

/** Bugs in semaphores, detached locks and `withLock`. */
export const lockMutations: readonly Mutation[] = [
  {
    name: "web-lock-ignores-the-other-mode",
    wrong: "a lock manager grants shared and exclusive requests together",
    violates: ["MUTEX"],
    theme: "coordination",
    options: { workloads: ["sharedLocks"] },
    edits: [
      {
        file: "sdk/src/recipes/locks/read-write-lock.ts",
        find: "others: [other]",
        replace: "others: listeners ? [] : [other]",
      },
    ],
  },
  {
    name: "permits-miscounted",
    wrong: "a semaphore gives one permit too many",
    violates: ["MUTEX"],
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
    theme: "coordination",
    edits: [{ file: permitWait, find: "holders.length + ahead.length", replace: "holders.length" }],
  },
  {
    name: "new-holder-not-counted",
    wrong: "a waiter that follows the semaphore forgets an earlier waiter that became a holder",
    violates: ["MUTEX"],
    theme: "coordination",
    edits: [{ file: permitWait, find: "before.add(event.path);", replace: "continue;" }],
  },
  {
    name: "detached-lock-released-by-its-acquirer",
    wrong: "the client that detaches a lock also deletes its entry",
    violates: ["MUTEX"],
    theme: "coordination",
    edits: [{ file: detached, find: "contender.detach();", replace: "void contender.release();" }],
  },
  {
    name: "detached-lock-not-renewed",
    wrong: "renewLock reports success without restarting the TTL",
    violates: ["MUTEX"],
    theme: "coordination",
    edits: [
      {
        file: detached,
        find: "await client.keepLeaseAlive(lease, { ...options, ...left() })",
        replace: "1_000",
      },
    ],
  },
];
