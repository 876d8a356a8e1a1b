import { describe, expect, it } from "vitest";
import { jobRecordText } from "../recipes/job-record.ts";
import { jobNotes, jobProblems, readJob } from "./jobs.ts";

const time = (text) => `2026-03-0${text}:00.000Z`;
const run = { startedAt: time("1T03:00"), token: 7, client: { application: "shop", host: "web-1" } };
const succeeded = { ...run, outcome: "succeeded", endedAt: time("1T03:05") };
const record = {
  pattern: "0 3 * * *",
  timezone: "UTC",
  since: time("1T00:00"),
  through: time("1T03:00"),
  next: time("2T03:00"),
};

function read(text, tokens, through = record.through) {
  const nodes = tokens.map((token) => ({ path: `/j/${String(token).padStart(16, "0")}` }));
  const texts = {
    "/j": through,
    "/j/job-record": typeof text === "string" ? text : jobRecordText({ ...record, ...text }),
  };
  return readJob({ list: async () => ({ nodes, revision: 9 }), text: async (path) => texts[path] }, "/j");
}

const problemsAt = (job, now) => jobProblems(job, Date.parse(time(now))).map(({ problem }) => problem);

describe("a job", () => {
  it("has no problem until a minute after its next time", async () => {
    const job = await read({ lastRun: succeeded }, [7, 8]);
    expect([job.processes, problemsAt(job, "2T03:01"), jobNotes(job, 0)]).toEqual([2, [], []]);
    expect(problemsAt(job, "2T03:02")).toEqual([
      "is overdue by 2m: the holder of its lock has not started it",
    ]);
  });

  it("is overdue without a process", async () => {
    const job = await read({ lastRun: succeeded }, []);
    expect(problemsAt(job, "2T09:00")).toEqual(["is overdue by 6h: no process is there to run it"]);
  });

  it("is not overdue while a run takes about as long as the last success", async () => {
    const lastRun = { ...run, outcome: "running" };
    const job = await read({ lastRun, lastSuccess: succeeded, next: time("1T03:01") }, [7]);
    expect(problemsAt(job, "1T03:09")).toEqual([]);
    expect(problemsAt(job, "1T03:11")).toEqual([
      "is overdue by 10m: the previous run has lasted 11m so far, by shop on web-1",
    ]);
  });

  it("was interrupted if the lock of its unfinished run is gone", async () => {
    const job = await read({ lastRun: { ...run, outcome: "running" } }, [8]);
    expect(problemsAt(job, "1T09:00")).toEqual([
      "was interrupted in its run of 2026-03-01T03:00:00Z, by shop on web-1: its process ended or lost the job's lock",
    ]);
  });

  it("mentions an earlier failure and a changed schedule, which are no problems", async () => {
    const lastFailure = { ...run, startedAt: time("1T01:00"), outcome: "failed", reason: "no paper" };
    const job = await read({ lastRun: succeeded, lastFailure, since: time("1T04:00") }, [7]);
    expect(problemsAt(job, "1T09:00")).toEqual([]);
    expect(jobNotes(job, 0)).toEqual([
      "has had this schedule since 2026-03-01T04:00:00Z",
      "earlier failed in its run of 2026-03-01T01:00:00Z, by shop on web-1: no paper",
    ]);
  });

  it("is not judged by a record that a later run has not updated", async () => {
    const job = await read({ lastRun: { ...run, outcome: "failed" } }, [8], time("5T03:00"));
    expect([job.unrecordedRun, problemsAt(job, "5T09:00")]).toEqual([time("5T03:00"), []]);
    const abandoned = await read({}, [], time("5T03:00"));
    expect(problemsAt(abandoned, "5T09:00")).toEqual(["may be overdue: no process is there to run it"]);
  });
});

it.each(["", "7", "{}", '{"format":2}', jobRecordText({ ...record, through: "never" })])(
  "a key with the value %j is no record of a job",
  async (text) => expect(await read(text, [])).toBeUndefined(),
);
