import type { Mutation } from "./mutation.js";

const contender = "sdk/src/recipes/ownership/contender.ts";

const queueWait = "sdk/src/recipes/ownership/queue-wait.ts";

const runs = "sdk/src/recipes/ownership/run-while-owned.ts";

/** Bugs in locks and elections whose queue entries other clients delete or overwrite. */
export const ownershipMutations: readonly Mutation[] = [
  {
    name: "lock-below-counts-in-fences",
    wrong: "a fence takes the owner of a lock below another one for the owner of both",
    violates: ["FENCE"],
    caughtBy: "simulator",
    edits: [
      {
        file: "server/src/state-machine/fence.ts",
        find: "return firstContender(mvcc, key);",
        replace: "return firstBelow(mvcc, key);",
      },
    ],
  },
  {
    name: "writer-overtakes-readers",
    wrong: "a write lock is granted while readers have theirs",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "coordination",
    options: { workloads: ["sharedLocks"] },
    edits: [
      {
        file: "sdk/src/recipes/locks/read-write-lock.ts",
        find: "others: [other]",
        replace: "others: shared ? [other] : []",
      },
    ],
  },
  {
    name: "outage-ends-the-work-for-good",
    wrong: "work that fails because no node could be reached is never begun again",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/run-while-owned.slow.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/run-failure.ts",
        find: "if (isStopped || owned.isReleased) throw error;",
        replace: "throw error;",
      },
    ],
  },
  {
    name: "work-told-by-timers-alone",
    wrong: "the signal of work that blocked the process says that all is well until a timer runs",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/run-while-owned.slow.test.ts"],
    edits: [
      {
        file: runs,
        find: "lazyAbortController(() => owned.signal.aborted)",
        replace: "new AbortController()",
      },
    ],
  },
  {
    name: "vanished-waiter-not-told",
    wrong: "who waits for a lock waits on when its own entry is deleted",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    edits: [
      {
        file: queueWait,
        find: "  own.onGone((reason) => void leftQueue(client, entry, stop.signal).then(() => stop.abort(reason)));\n",
        replace: "",
      },
    ],
  },
  {
    name: "entry-known-by-its-path",
    wrong: "an entry that was deleted and put there again is taken for the contender's own",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "queues",
    edits: [
      {
        file: "sdk/src/recipes/ownership/queue.ts",
        find: "node.entry?.createRevision === token",
        replace: "node.entry !== undefined",
      },
    ],
  },
  {
    name: "proclaimed-without-fence",
    wrong: "a leader announces a value whether it leads or not",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    theme: "queues",
    edits: [
      {
        file: "sdk/src/recipes/election/leadership.ts",
        find: '{ lease: "session", fence: this }',
        replace: '{ lease: "session" }',
      },
    ],
  },
  {
    name: "given-up-wait-stays-in-the-queue",
    wrong: "who gives up waiting leaves its entry, for which all behind it wait",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    edits: [
      {
        file: queueWait,
        find: "const left = leftQueue(client, entry, stop.signal, turn);",
        replace: "const left = Promise.resolve();",
      },
    ],
  },
  {
    name: "lost-lock-not-given-up",
    wrong: "an owner that was told that its lock may be lost stays in the queue, where its session lives on",
    violates: ["MUTEX"],
    caughtBy: "simulator",
    edits: [
      {
        file: contender,
        find: "departure ?? this.#leave();",
        replace: "departure ?? (loss === undefined ? this.#leave() : Promise.resolve());",
      },
    ],
  },
  {
    name: "stray-key-waited-for",
    wrong: "who waits for a lock waits for keys in its queue that no contender put there",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    tests: ["sdk/src/recipes/ownership/queue.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/queue.ts",
        find: "if (!isQueued(key, node.entry)) continue;\n      rejectItem(key, node.entry);",
        replace: "if (isQueued(key, node.entry)) rejectItem(key, node.entry);",
      },
    ],
  },
  {
    name: "look-back-ends-early",
    wrong: "who finds nobody right before it in a long queue takes itself for the first",
    violates: ["MUTEX"],
    caughtBy: "unit tests",
    // The simulator's queues are too short to expose this.
    tests: ["sdk/src/recipes/ownership/queue.test.ts"],
    edits: [
      {
        file: "sdk/src/recipes/ownership/queue.ts",
        find: "if (place.predecessor !== undefined || from === 0) return place;",
        replace: "return place;",
      },
    ],
  },
];
