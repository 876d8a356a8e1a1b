import type { Mutation } from "./mutation.ts";

const runs = "sdk/src/recipes/partitions/partition-runs.ts";

/** Bugs that leave a partition with two workers or none, or that rebalance forever. */
export const partitionMutations: readonly Mutation[] = [
  {
    name: "partition-let-go-amid-its-work",
    wrong: "a partition is handed over while the work on it goes on",
    violates: ["PARTITION"],
    theme: "sharedWork",
    edits: [{ file: runs, find: "await atMost(ended, drainMs,", replace: "void atMost(ended, drainMs," }],
  },
  {
    name: "partition-taken-from-its-owner",
    wrong: "who is assigned a partition does not wait for the one who has it",
    violates: ["PARTITION"],
    theme: "sharedWork",
    edits: [
      {
        file: "sdk/src/recipes/partitions/partition.ts",
        find: 'await Contender.acquire(client, key, worker, options, { hold: "partition" }), assigned',
        replace:
          "await Contender.acquire(client, key, worker, options, { rules: { shared: true, others: [], blocking: true } }), assigned",
      },
    ],
  },
  {
    name: "reassigned-partition-kept",
    wrong: "a worker keeps a partition that is assigned to another, even when it leaves",
    violates: ["PARTITION", "LIVE"],
    theme: "sharedWork",
    edits: [
      {
        file: runs,
        find: "if (!this.#wanted.has(partition)) stop.abort();",
        replace: "if (partition < 0) stop.abort();",
      },
    ],
  },
  {
    name: "work-outlives-its-ownership",
    wrong: "work is not told to stop when what it works on is lost",
    violates: ["PARTITION", "JOB", "MUTEX"],
    theme: "sharedWork",
    edits: [
      {
        file: "sdk/src/recipes/ownership/run-while-owned.ts",
        find: "abortWith(stop, [owned.signal, signal])",
        replace: "abortWith(stop, [signal])",
      },
      { file: "sdk/src/recipes/ownership/run.ts", find: "    this.abort(signal.reason);\n", replace: "" },
    ],
  },
  {
    name: "left-amid-the-work",
    wrong: "a worker is told to have left while its work goes on",
    violates: ["PARTITION"],
    theme: "sharedWork",
    options: { workloads: ["partitions", "registers"] },
    edits: [
      {
        file: "sdk/src/recipes/partitions/partition-worker.ts",
        find: "    await this.#ended(Number.POSITIVE_INFINITY, () => false);\n",
        replace: "",
      },
    ],
  },
];
