import { describe, expect, it } from "vitest";
import { violationOf } from "./hand-made-run.test-support.ts";
import { Progress, progressBounds } from "./progress.ts";

const clocks = { electionTimeoutMs: 500, clockDriftMax: 0, latencyMs: 1, jitterMs: 1 };
const bounds = progressBounds(clocks);
const idle = {
  host: "c1",
  busy: true,
  majoritySinceMs: undefined,
  lostSinceMs: undefined,
  ledSinceMs: undefined,
  sessions: 0,
};

describe("PROGRESS during faults", () => {
  it("requires a client that can reach a majority to be served in time", () => {
    const served = { client: "c1.2", operation: 1, kind: "returned" } as const;
    const answer = { f: "put", revision: 1, previous: undefined } as const;
    const progress = new Progress(clocks);
    const poll = (nowMs: number, busy = true) =>
      violationOf(() => progress.poll([{ ...idle, busy, majoritySinceMs: 1_000 }], [], nowMs));
    expect(poll(1_000 + bounds.progressMs)).toBeUndefined();
    progress.event({ ...served, answer, trueMs: 5_000 });
    expect(poll(5_000 + bounds.progressMs)).toBeUndefined();
    expect(poll(5_001 + bounds.progressMs, false)).toBeUndefined();
    expect(poll(5_001 + bounds.progressMs)).toBe("PROGRESS");
    // An unavailability error is not progress, but a rejection of the request itself is.
    progress.event({ ...served, kind: "failed", code: "NO_QUORUM", trueMs: 6_000 });
    expect(poll(5_001 + bounds.progressMs)).toBe("PROGRESS");
    progress.event({ ...served, kind: "failed", code: "FENCED", trueMs: 6_000 });
    expect(poll(5_001 + bounds.progressMs)).toBeUndefined();
    expect(progress.demands).toBeGreaterThan(0);
  });

  it("requires a probe to be served within 2 s of the fault, and 2 ms more for each session", () => {
    const progress = new Progress(clocks);
    const poll = (nowMs: number, sessions = 0) =>
      violationOf(() => progress.poll([{ ...idle, ledSinceMs: 1_000, sessions }], [], nowMs));
    const wait = { client: "c1.probes", wait: 1 };
    progress.event({ ...wait, kind: "waitBegan", what: "a free lock", sinceMs: 500, trueMs: 2_000 });
    expect([poll(3_000), poll(3_001)]).toEqual([undefined, "PROGRESS"]);
    expect([poll(3_600, 300), poll(3_601, 300)]).toEqual([undefined, "PROGRESS"]);
    progress.event({ ...wait, kind: "waitEnded", trueMs: 3_700 });
    expect(poll(9_000)).toBeUndefined();
  });

  it("requires no progress of a client that cannot reach a majority", () => {
    const progress = new Progress(clocks);
    expect(violationOf(() => progress.poll([idle], [], 1_000_000))).toBeUndefined();
    expect(progress.demands).toBe(0);
  });

  it("requires a node that cannot reach a majority to cancel its watches", () => {
    const progress = new Progress(clocks);
    const poll = (watches: number, cutOffSinceMs: number | undefined, nowMs: number) =>
      violationOf(() => progress.poll([], [{ name: "n1", watches, cutOffSinceMs }], nowMs));
    expect(poll(2, undefined, 1_000_000)).toBeUndefined();
    expect(poll(2, 1_000, 1_000 + bounds.watchesEndMs)).toBeUndefined();
    expect(poll(0, 1_000, 1_001 + bounds.watchesEndMs)).toBeUndefined();
    expect(poll(2, 1_000, 1_001 + bounds.watchesEndMs)).toBe("PROGRESS");
  });

  it("requires a watch that no node can serve to fail within its configured timeout", () => {
    const progress = new Progress(clocks);
    const sentinel = { client: "c1", sentinel: 7 };
    const poll = (nowMs: number) =>
      violationOf(() => progress.poll([{ ...idle, lostSinceMs: 500 }], [], nowMs));
    progress.event({ ...sentinel, kind: "sentinelOpened", unservedMs: 3_000, trueMs: 1_000 });
    expect(poll(1_000 + bounds.endedMs(3_000))).toBeUndefined();
    expect(poll(1_001 + bounds.endedMs(3_000))).toBe("PROGRESS");
    progress.event({ ...sentinel, kind: "sentinelEnded", code: "NO_QUORUM", trueMs: 9_000 });
    expect(poll(1_001 + bounds.endedMs(3_000))).toBeUndefined();
  });

  it("requires a watch to receive events or progress marks while its client can reach a majority", () => {
    const progress = new Progress(clocks);
    const sentinel = { client: "c1", sentinel: 7 };
    const poll = (nowMs: number) =>
      violationOf(() => progress.poll([{ ...idle, busy: false, majoritySinceMs: 500 }], [], nowMs));
    progress.event({ ...sentinel, kind: "sentinelOpened", unservedMs: 3_000, trueMs: 1_000 });
    progress.event({ ...sentinel, kind: "sentinelHeard", trueMs: 2_000 });
    expect(poll(2_000 + bounds.heardMs)).toBeUndefined();
    expect(poll(2_001 + bounds.heardMs)).toBe("PROGRESS");
    progress.event({ kind: "killed", client: "c1", trueMs: 9_000 });
    expect(poll(2_001 + bounds.heardMs)).toBeUndefined();
  });
});
