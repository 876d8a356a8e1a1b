import type { Mutation } from "./mutation.ts";

const standing = "server/src/state-machine/lock-standing.ts";
const detached = "sdk/src/recipes/locks/detached-lock.ts";

/** Bugs in semaphores, detached locks and `withLock`. */
export const lockMutations: readonly Mutation[] = [
  {
    name: "reader-overtakes-writers",
    wrong: "a read lock is granted while a writer has its lock",
    violates: ["MUTEX"],
    theme: "coordination",
    options: { workloads: ["sharedLocks"] },
    edits: [{ file: standing, find: "/write`), firstEtcdContender", replace: "/none`), firstEtcdContender" }],
  },
  {
    name: "permits-miscounted",
    wrong: "a semaphore gives one permit too many",
    violates: ["MUTEX"],
    theme: "coordination",
    edits: [{ file: standing, find: "< mode.permits", replace: "<= mode.permits" }],
  },
  {
    name: "earlier-waiters-not-counted",
    wrong: "a waiter reserves no permits for the waiters ahead of it",
    violates: ["MUTEX"],
    theme: "coordination",
    edits: [{ file: standing, find: "holders + mvcc.innerEntries.count(queue, token)", replace: "holders" }],
  },
  {
    name: "new-holder-not-counted",
    wrong: "a waiter counts only the holders that are older than itself",
    violates: ["MUTEX"],
    theme: "coordination",
    edits: [
      {
        file: standing,
        find: "holdersBeside(queue), mvcc.revision + 1",
        replace: "holdersBeside(queue), token",
      },
    ],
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
