import type { Mutation } from "./mutation.ts";

const contender = "sdk/src/recipes/ownership/contender.ts";

const queueWait = "sdk/src/recipes/ownership/queue-wait.ts";

/** Bugs in locks and elections whose queue entries other clients delete or overwrite. */
export const ownershipMutations: readonly Mutation[] = [
  {
    name: "lock-below-counts-in-fences",
    wrong: "a fence takes the owner of a lock below another one for the owner of both",
    violates: ["FENCE"],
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
    theme: "coordination",
    options: { workloads: ["sharedLocks"] },
    edits: [
      {
        file: "server/src/state-machine/lock-standing.ts",
        find: "/read`)",
        replace: "/none`)",
      },
    ],
  },
  {
    name: "vanished-waiter-not-told",
    wrong: "who waits for a lock waits on when its own entry is deleted",
    violates: ["MUTEX"],
    edits: [
      {
        file: queueWait,
        find: "void waitForRemoval(client, leaveQueue(client, entry), signal).then(() => stop.abort(reason));\n",
        replace: "",
      },
    ],
  },
  {
    name: "entry-known-by-its-path",
    wrong: "an entry that was deleted and put there again is taken for the contender's own",
    violates: ["MUTEX"],
    theme: "queues",
    edits: [
      {
        file: "sdk/src/recipes/ownership/own-entry.ts",
        find: "own.entry?.createRevision === token",
        replace: "own.entry !== undefined",
      },
      {
        file: "server/src/state-machine/lock-standing.ts",
        find: "mvcc.get(sequentialKey(queue, token))?.createRevision === token",
        replace: "mvcc.get(sequentialKey(queue, token)) !== undefined",
      },
    ],
  },
  {
    name: "proclaimed-without-fence",
    wrong: "a leader announces a value whether it leads or not",
    violates: ["MUTEX"],
    theme: "queues",
    edits: [
      {
        file: "sdk/src/recipes/election/leadership.ts",
        find: 'lease: "session", fence: this }',
        replace: 'lease: "session" }',
      },
    ],
  },
  {
    name: "given-up-wait-stays-in-the-queue",
    wrong: "who gives up waiting leaves its entry, for which all behind it wait",
    violates: ["MUTEX"],
    edits: [
      {
        file: queueWait,
        find: "const removal = leaveQueue(client, entry);",
        replace: "const removal = Promise.resolve();",
      },
    ],
  },
  {
    name: "lost-lock-not-given-up",
    wrong: "an owner that was told that its lock may be lost stays in the queue, where its session lives on",
    violates: ["MUTEX"],
    edits: [
      {
        file: contender,
        find: "() => this.#leave());",
        replace: "() => (loss === undefined ? this.#leave() : Promise.resolve()));",
      },
    ],
  },
];
