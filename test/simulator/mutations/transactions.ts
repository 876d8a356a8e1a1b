import type { Mutation } from "./mutation.ts";

const transaction = "sdk/src/recipes/stm/transaction.ts";

/** Bugs that let read-modify-write transactions commit on stale reads. */
export const transactionMutations: readonly Mutation[] = [
  {
    name: "read-set-unchecked",
    wrong: "a transaction is committed though keys have changed that it read, and does not write",
    violates: ["STM"],
    theme: "coordination",
    options: { workloads: ["transactions"] },
    edits: [
      {
        file: transaction,
        find: "compares: read.map(",
        replace: "compares: read.filter(([path]) => this.#writes.has(path)).map(",
      },
    ],
  },
  {
    name: "transaction-reads-the-present",
    wrong:
      "what a transaction reads is not of one revision, so that its function sees a state that never was",
    violates: ["STM"],
    theme: "coordination",
    options: { workloads: ["transactions"] },
    edits: [
      {
        file: transaction,
        find: "{ ...this.#options(), revision }",
        replace: "this.#options()",
      },
    ],
  },
];
