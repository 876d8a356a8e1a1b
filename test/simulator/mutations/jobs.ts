import type { Mutation } from "./mutation.ts";

const everyCron = "sdk/src/recipes/schedule/every-cron.ts";

/** Bugs that run a scheduled job twice, or stop running it. */
export const jobMutations: readonly Mutation[] = [
  {
    name: "job-noted-after-its-work",
    wrong: "that a job has begun is written only once its work has ended",
    violates: ["JOB"],
    theme: "sharedWork",
    edits: [
      {
        file: everyCron,
        find: "if (await recordStart()) await this.#callAndRecord(keys, record, at, run);",
        replace: "await this.#callAndRecord(keys, record, at, run);\n      await recordStart();",
      },
    ],
  },
  {
    name: "job-noted-without-its-lock",
    wrong: "whoever has lost the lock of a job still writes that it has begun",
    violates: ["JOB"],
    theme: "sharedWork",
    options: { workloads: ["jobs", "registers"] },
    edits: [
      {
        file: "sdk/src/recipes/schedule/job-keys.ts",
        find: "{ then: [time, record], fence: lock }",
        replace: "{ then: [time, record], fence: null }",
      },
    ],
  },
];
