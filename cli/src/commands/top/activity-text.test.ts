import { expect, it } from "vitest";
import { colorsFor } from "../../output/colors.ts";
import type { Activity, NodeActivity } from "./activity.ts";
import { activityLines } from "./activity-text.ts";

const node: NodeActivity = {
  name: "n1",
  endpoint: "h:1",
  role: "leader",
  operationsPerSecond: 12_345,
  failuresPerSecond: 0,
  p50Ms: 1,
  p99Ms: 2,
  logWriteP99Ms: 3,
  lag: 0,
  sessions: 1,
  watches: 1,
  processors: 0.5,
  memoryBytes: 1_000_000,
};
const activity: Activity = {
  time: "2026-12-21T03:00:00.000Z",
  leader: "n1",
  term: 2,
  revision: 7,
  revisionsPerSecond: 1,
  keys: 5,
  leases: 5,
  spaceBytes: 10,
  spaceBytesMax: 100,
  nodes: [node],
  operations: [{ name: "put", perSecond: 12_345, p50Ms: 1, p99Ms: 2 }],
  applications: [
    {
      application: "the-jobs-of-the-night-and-of-the-early-morning",
      user: "jobs",
      host: "10.0.0.9",
      readsPerSecond: 1,
      writesPerSecond: 12_345,
      receivedBytesPerSecond: 1e6,
      sentBytesPerSecond: 1e5,
    },
  ],
  uncounted: [{ node: "n2", reason: "no earlier report" }],
  leaderships: [{ time: "2026-12-21T02:00:00.000Z", term: 2, leader: "n1", reason: "n2 stopped" }],
};

it.each([10, 30, 60, 80, 200])(
  "every line of top fits a terminal of %i columns without wrapping",
  (columns) => {
    const colors = colorsFor("never", { interactive: false, env: {} });
    const lines = activityLines(activity, columns, colors);
    expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(columns);
    expect(lines.some((line) => line.startsWith("NODE"))).toBe(true);
  },
);
