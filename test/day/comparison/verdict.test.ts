import { expect, it } from "vitest";
import { type Figures, judge, judgeRuns } from "./verdict.ts";

const usual: Figures = {
  "successful calls": 100,
  "failed calls": 0,
  "lost locks": 0,
  "stalled watches": 0,
  elections: 0,
  "dials by clients": 0,
  "dials by nginx": 0,
  "client traffic, KiB": 200,
  "CPU of nodes, s": 2,
  "CPU of clients, s": 1,
  "peak memory of nodes, MiB": 300,
  "peak memory of clients, MiB": 300,
};

it.each(["failed calls", "lost locks", "stalled watches", "elections"])(
  "rejects %s without a fault, even if the old release has them too",
  (name) => {
    const both = { ...usual, [name]: 1 };
    expect(judge(both, both, false)).toEqual([`${name}: 1 without a fault`]);
    expect(judge(both, both, true)).toEqual([]);
  },
);

it("rejects a clear rise, but not noise or a fall", () => {
  const costly = { ...usual, "dials by nginx": 300, "CPU of nodes, s": 2.5 };
  expect(judge(usual, costly, false)).toEqual(["dials by nginx: rose from 0 to 300"]);
  expect(judge(costly, usual, false)).toEqual([]);
});

it("rejects a release whose calls hang", () => {
  expect(judge(usual, { ...usual, "successful calls": 0 }, true)).toEqual(["successful calls: only 0"]);
});

it.each([
  ["dials by clients", [0, 0, 0], [0, 300, 0], []],
  ["dials by clients", [0, 0, 0], [300, 0, 300], ["dials by clients: rose from 0 to 300"]],
  ["lost locks", [0, 0, 0], [0, 0, 1], ["lost locks: rose from 0 to 1"]],
  ["lost locks", [0, 0, 1], [1, 1, 1], ["lost locks: rose from 0 to 1"]],
  ["successful calls", [100, 100, 100], [100, 0, 100], ["successful calls: only 0"]],
])("judges three runs with %s of %j and %j", (name, older, newer, findings) => {
  const runs = (values: number[]) => values.map((value) => ({ ...usual, [name]: value }));
  expect(judgeRuns(runs(older), runs(newer), true)).toEqual(findings);
});
