import type { Mutation } from "./mutation.js";

const loop = "sdk/src/recipes/stm/transact.ts";
const transaction = "sdk/src/recipes/stm/transaction.ts";

/** Bugs that let read-modify-write transactions commit on stale reads. */
export const transactionMutations: readonly Mutation[] = [
  {
    name: "read-set-unchecked",
    wrong: "a transaction is committed though keys have changed that it read, and does not write",
    violates: ["STM"],
    caughtBy: "simulator",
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
    name: "unknown-transaction-tried-again",
    wrong: "a transaction that was perhaps applied is done again",
    violates: ["STM"],
    caughtBy: "unit tests",
    // The simulator cannot catch this: there, a transaction with an unknown outcome has already timed out, so
    // it is not retried.
    tests: ["sdk/src/recipes/stm/transact.slow.test.ts"],
    edits: [
      {
        file: loop,
        find: "if (!tx.compacted) throw error;",
        replace: 'if (!tx.compacted && error.code !== "OUTCOME_UNKNOWN") throw error;',
      },
    ],
  },
  {
    name: "transaction-reads-the-present",
    wrong:
      "what a transaction reads is not of one revision, so that its function sees a state that never was",
    violates: ["STM"],
    caughtBy: "simulator",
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
