import type { Mutation } from "./mutation.ts";

const receive = "sdk/src/recipes/queues/receive.ts";

/** Bugs that lose queue messages, never deliver them, or redeliver them unmarked. */
export const messageMutations: readonly Mutation[] = [
  {
    name: "failed-message-forgotten",
    wrong: "a message is taken out of the queue though the work on it failed",
    violates: ["QUEUE"],
    theme: "sharedWork",
    edits: [
      {
        file: "sdk/src/recipes/queues/consume.ts",
        find: "message.retry({ delayMs, reason: storedReason(error), timeoutMs: Number.POSITIVE_INFINITY })",
        replace: "message.done()",
      },
    ],
  },
  {
    name: "redelivery-not-told",
    wrong: "a message that was delivered before comes as if for the first time",
    violates: ["QUEUE"],
    theme: "sharedWork",
    edits: [{ file: receive, find: "(deliveries?.version ?? 0)", replace: "0" }],
  },
  {
    name: "done-told-before-it-is",
    wrong: "a receiver is told that its message is done before the cluster has deleted it",
    violates: ["QUEUE"],
    theme: "sharedWork",
    edits: [
      {
        file: "sdk/src/recipes/queues/message.ts",
        find: "    await this.#client.txn(spec, { ...options, fence: { key: this.key, token: this.token } });\n",
        replace:
          "    const fence = { key: this.key, token: this.token };\n    this.#client.txn(spec, { ...options, fence }).catch(() => undefined);\n",
      },
    ],
  },
  {
    name: "claim-outlives-its-receiver",
    wrong: "a message stays with a receiver that has died",
    violates: ["QUEUE"],
    theme: "sharedWork",
    options: { workloads: ["messages"] },
    edits: [
      { file: receive, find: '{ sequential: true, lease: "session" }', replace: "{ sequential: true }" },
    ],
  },
];
