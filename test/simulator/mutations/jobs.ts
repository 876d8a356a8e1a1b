import type { Mutation } from "./mutation.js";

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
        find: "      await begin(at);\n      last = at;\n      if (!stop.aborted) await Held.contenderOf(lock).supervise(run, holdMaxMs);\n",
        replace: "      last = at;\n      await run();\n      await begin(at);\n",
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
        file: everyCron,
        find: "record.put(key, at.toISOString(), { fence: lock })",
        replace: "record.put(key, at.toISOString())",
      },
    ],
  },
];
