import { hostname } from "node:os";
import { describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import type { Quorate } from "../../client/quorate.ts";
import { CronSchedule } from "./cron-schedule.ts";
import type { CronRun } from "./every-cron.ts";

steadyClock();

const { startNode, open } = scriptedCluster();
const everySecond = "* * * * * *";

/** Runs the job `/jobs/a` until it has run once, and returns the scheduled times of its runs. */
async function runOnce(client: Quorate): Promise<Date[]> {
  const stop = new AbortController();
  const runs: Date[] = [];
  const work = (_signal: AbortSignal, { at }: CronRun): void => {
    runs.push(at);
    stop.abort();
  };
  await client.everyCron("/jobs/a", everySecond, work, { signal: stop.signal });
  return runs;
}

const recordOf = async (client: Quorate) =>
  JSON.parse((await client.get("/jobs/a/job-record"))?.text() ?? "{}");

describe("a schedule", () => {
  it("returns the next scheduled time, or the latest of several missed times", () => {
    const nightly = new CronSchedule("0 3 * * *", "UTC");
    const last = new Date("2026-03-01T03:00:00Z");
    const next = (now: string): string | undefined => nightly.next(last, new Date(now))?.toISOString();
    expect(next("2026-03-01T03:00:01Z")).toBe("2026-03-02T03:00:00.000Z");
    expect(next("2026-03-02T03:00:00Z")).toBe("2026-03-02T03:00:00.000Z");
    expect(next("2026-03-02T03:00:00.5Z")).toBe("2026-03-02T03:00:00.000Z");
    expect(next("2026-03-09T12:00:00Z")).toBe("2026-03-09T03:00:00.000Z");
    expect(new CronSchedule("0 0 0 1 1 * 2020", "UTC").next(last, last)).toBeUndefined();
    const berlin = new CronSchedule("0 3 * * *", "Europe/Berlin");
    expect(berlin.next(last, last)?.toISOString()).toBe("2026-03-02T02:00:00.000Z");
  });
});

describe("everyCron", () => {
  it("runs a cron job in one process per scheduled time, and fails over when that process exits", async () => {
    const node = await startNode();
    const runs: string[] = [];
    const begin = async (name: string): Promise<Quorate> => {
      const client = await open(node);
      const work = async (_signal: AbortSignal, run: CronRun): Promise<void> => {
        await client.put("/report", name, { fence: run });
        runs.push(`${name} ${run.at.toISOString()}`);
      };
      client.everyCron("/jobs/report", everySecond, work).catch(() => undefined);
      await eventually(() => [...node.store.entries.keys()].some((key) => key.startsWith("/jobs/report/")));
      return client;
    };
    const first = await begin("a");
    await begin("b");
    await eventually(() => runs.length === 1);
    await first.close();
    await eventually(() => runs.length === 3);
    expect(runs.map((run) => run.split(" ")[0])).toEqual(["a", "b", "b"]);
    expect(new Set(runs.map((run) => run.split(" ")[1])).size).toBe(3);
  });

  it("catches up once for the latest missed scheduled time", async () => {
    const node = await startNode();
    const client = await open(node);
    await client.put("/jobs/yearly", "2020-01-01T00:00:00.000Z");
    // The job has run before, so these rejections are not treated as setup errors.
    let refusals = 0;
    node.onOperation = ({ operation }) => {
      const isRecord = operation.case === "txn" && operation.value.fence !== undefined;
      if (!isRecord || ++refusals > 2) return { kind: "serve" };
      return { kind: "answer", code: ErrorCode.SPACE_EXCEEDED };
    };
    const stop = new AbortController();
    const runs: string[] = [];
    const running = client.everyCron(
      "/jobs/yearly",
      "0 0 1 1 *",
      (_signal, { at }) => {
        runs.push(at.toISOString());
        setTimeout(() => stop.abort(), 50);
      },
      { signal: stop.signal },
    );
    await running;
    expect(runs).toEqual([`${new Date().getUTCFullYear()}-01-01T00:00:00.000Z`]);
    expect((await client.get("/jobs/yearly"))?.text()).toBe(runs[0]);
    // One write stores the schedule, and the next records the run.
    expect(refusals).toBe(4);
  });

  it("a cron job continues with a warning after a run recorded by a clock that was far ahead", async () => {
    const node = await startNode();
    const client = await open(node);
    const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
    await client.put("/jobs/a", "2999-01-01T00:00:00.000Z");
    const runs = await runOnce(client);
    expect(runs).toHaveLength(1);
    expect((await client.get("/jobs/a"))?.text()).toBe(runs[0]?.toISOString());
    expect(warnings).toHaveBeenCalledExactlyOnceWith(
      expect.stringMatching(/^everyCron \/jobs\/a: the last run was for 2999-/),
      { type: "QuorateWarning", code: "CLOCK_DIFFERS" },
    );
    warnings.mockRestore();
  });

  it("does not repeat a cron run already made by a machine whose clock is slightly ahead", async () => {
    const node = await startNode();
    const client = await open(node);
    const next = new Date(Date.now() + 2_000);
    next.setMilliseconds(0);
    await client.put("/jobs/a", next.toISOString());
    const runs = await runOnce(client);
    expect(runs[0]?.getTime()).toBeGreaterThan(next.getTime());
  });

  it("everyCron() rejects an invalid pattern", async () => {
    const node = await startNode();
    const client = await open(node);
    const fail = (): never => {
      throw new Error("no paper");
    };
    await expect(client.everyCron("/jobs/a", "0/15 * * * *", fail)).rejects.toThrow("*/");
    await expect(client.everyCron("/jobs/a", "often", fail)).rejects.toThrow(/^everyCron: pattern: /);
    const nowhere = client.everyCron("/jobs/a", everySecond, fail, { timezone: "Mars/Base" });
    await expect(nowhere).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    await expect(client.everyCron("/jobs/a", "0 0 30 2 *", fail)).rejects.toThrow(
      /"0 0 30 2 \*" never matches/,
    );
  });
});

it("a run that exceeds holdMaxMs is aborted and reported, and the schedule continues", async () => {
  const client = await open(await startNode());
  const stop = new AbortController();
  const signals: AbortSignal[] = [];
  const seen: unknown[] = [];
  const work = async (signal: AbortSignal): Promise<void> => {
    if (signals.push(signal) === 1) await new Promise(() => undefined);
    stop.abort();
  };
  const job = client.everyCron("/jobs/a", everySecond, work, {
    signal: stop.signal,
    holdMaxMs: 50,
    onFailure: ({ error }) => seen.push(error.message),
  });
  await expect(job).resolves.toBeUndefined();
  expect(seen).toEqual([expect.stringContaining("longer than holdMaxMs, 50 ms")]);
  expect(signals.map(({ reason }) => reason?.name)).toEqual(["Fenced", undefined]);
});

describe("the record of a job", () => {
  it("has each run's outcome, and a failed run does not end the schedule", async () => {
    const client = await open(await startNode());
    const stop = new AbortController();
    const cause = new Error("no paper");
    const steps = [
      () => Promise.reject(cause),
      () => client.put("/a", "", { ifModRevision: 9_999 }),
      () => undefined,
      () => stop.abort(),
    ];
    const [seen, failures] = [[], []];
    const work = async () => {
      seen.push(await recordOf(client));
      await steps.shift()();
    };
    await client.everyCron("/jobs/a", everySecond, work, {
      signal: stop.signal,
      drainMs: 0,
      onFailure: (each) => failures.push(each),
    });
    expect(failures).toMatchObject([
      { key: "/jobs/a", attempt: 1, error: { code: "JOB_FAILED", outcome: "unknown", cause } },
      { attempt: 2, error: { code: "COMPARE_FAILED" } },
    ]);
    expect(seen[1]).toMatchObject({
      pattern: everySecond,
      lastRun: { outcome: "running", client: { host: hostname() } },
      lastFailure: { outcome: "failed", reason: "Error", due: seen[0].lastRun.due },
    });
    expect(await recordOf(client)).toMatchObject({
      lastSuccess: { due: seen[2].lastRun.due, endedAt: expect.any(String) },
      lastRun: { outcome: "interrupted", reason: "its process asked it to stop" },
    });
  });

  it("has no host if the application withholds it, and a failure without a listener is a warning", async () => {
    const client = await open(await startNode(), { sendClientInfo: false });
    const stop = new AbortController();
    const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => stop.abort());
    await client.everyCron("/jobs/a", everySecond, () => Promise.reject("no paper"), { signal: stop.signal });
    expect(warnings.mock.calls).toEqual([
      ["everyCron /jobs/a: the run failed: no paper", { type: "QuorateWarning", code: "JOB_FAILED" }],
    ]);
    warnings.mockRestore();
    expect((await recordOf(client)).lastRun.client).toEqual({});
  });

  it("says that a run exceeded holdMaxMs, although that ends its lock", async () => {
    const client = await open(await startNode());
    const stop = new AbortController();
    const options = { signal: stop.signal, holdMaxMs: 50, onFailure: () => stop.abort() };
    await client.everyCron("/jobs/a", everySecond, () => new Promise(() => undefined), options);
    await eventually(async () => (await recordOf(client)).lastRun.outcome !== "running");
    expect((await recordOf(client)).lastRun).toMatchObject({
      outcome: "failed",
      reason: expect.stringContaining("holdMaxMs"),
    });
  });

  it("does not run for a request that is withdrawn while its start cannot be written", async () => {
    const node = await startNode();
    const client = await open(node);
    const [stop, work] = [new AbortController(), vi.fn()];
    const job = client.everyCron("/jobs/a", "0 3 29 2 *", work, { signal: stop.signal });
    await eventually(async () => (await recordOf(client)).pattern !== undefined);
    let attempts = 0;
    node.onOperation = ({ operation }) => {
      if (operation.case !== "txn" || operation.value.fence === undefined) return { kind: "serve" };
      attempts += 1;
      return node.store.entries.has("/jobs/a/job-request")
        ? { kind: "answer", code: ErrorCode.SPACE_EXCEEDED }
        : { kind: "serve" };
    };
    await client.put("/jobs/a/job-request", "");
    await eventually(() => attempts > 0);
    await client.delete("/jobs/a/job-request");
    await new Promise((resolve) => setTimeout(resolve, 2_000));
    stop.abort();
    await job;
    expect([work.mock.calls, (await recordOf(client)).lastRun]).toEqual([[], undefined]);
  });

  it("lets a changed schedule run only the missed time that it shares with the stored one", async () => {
    const client = await open(await startNode());
    const [through, next] = ["2020-01-01T00:00:00.000Z", "2021-01-01T00:00:00.000Z"];
    const record = { format: 1, pattern: "0 0 1 1 *", timezone: "UTC", since: through, through, next };
    await client.put("/jobs/a", through);
    await client.put("/jobs/a/job-record", JSON.stringify(record));
    const runs: string[] = [];
    for (const pattern of ["0 0 1 1,7 *", "0 0 1 2 *"]) {
      const stop = new AbortController();
      const job = client.everyCron("/jobs/a", pattern, (_, { at }) => runs.push(at.toISOString()), {
        signal: stop.signal,
      });
      await eventually(async () => (await recordOf(client)).pattern === pattern);
      await new Promise((resolve) => setTimeout(resolve, 500));
      stop.abort();
      await job;
    }
    expect(runs).toEqual([`${new Date().getUTCFullYear()}-01-01T00:00:00.000Z`]);
  });
});
