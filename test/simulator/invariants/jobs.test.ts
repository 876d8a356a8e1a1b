import { expect, it } from "vitest";
import { jobPath } from "../workload/jobs.ts";
import { HandMadeRun, onSession, put, violationOf } from "./hand-made-run.test-support.ts";

const [first, second] = [1_000, 2_000];

/** Creates a session that holds the job's lock and records these start times. */
function noting(run: HandMadeRun, ...timesMs: readonly number[]): number {
  const session = run.grant(true);
  run.run(onSession(session, 1, put(jobPath, "", { sequential: true, lease: session })));
  for (const [at, timeMs] of timesMs.entries())
    run.run(onSession(session, 2 + at, put(jobPath, new Date(timeMs).toISOString())));
  return session;
}

it("reports JOB when a scheduled run starts twice, or before its start is recorded", () => {
  const run = new HandMadeRun();
  noting(run, first);
  run.client({ kind: "jobBegun", atMs: first });
  expect(violationOf(() => run.client({ kind: "jobBegun", atMs: first }))).toBe("JOB");
  expect(violationOf(() => new HandMadeRun().client({ kind: "jobBegun", atMs: second }))).toBe("JOB");
});

it("reports JOB when a client records a run without holding the lock", () => {
  const run = new HandMadeRun();
  noting(run, first);
  expect(violationOf(() => noting(run, second))).toBe("JOB");
});
