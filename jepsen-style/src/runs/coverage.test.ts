import { expect, test } from "vitest";
import { semaphoreWorkload } from "../workloads/semaphore.ts";
import { callsOf } from "../workloads/situation.ts";
import { Coverage, describeTested } from "./coverage.ts";

const read = { f: "read", value: null };
const ok = { type: "ok", value: 1 } as const;
const failed = { type: "fail", error: "" } as const;
const reads = callsOf("read", "reads", "none stale");

test("the summary claims a promise only if it was tested and the history is legal", () => {
  const coverage = new Coverage("w", [reads]);
  coverage.observe("a", read)(failed);
  expect(coverage.tested("ok").map(describeTested)).toEqual(["NOT TESTED: no reads (expected: none stale)"]);
  expect(coverage.doubts).toEqual([]);
  coverage.observe("a", read)(ok);
  coverage.observe("a", read)(ok);
  expect(coverage.tested("ok").map(describeTested)).toEqual(["2 reads, none stale"]);
  expect(coverage.tested("illegal").map(describeTested)).toEqual(["2 reads"]);
});

test("a run is inconclusive while most attempts of one client time out, whatever the others see", () => {
  const coverage = new Coverage("w", [{ ...reads, isMiss: ({ type }) => type === "fail" }]);
  for (let i = 0; i < 20; i++) coverage.observe("b", read)(ok);
  const doubts = [ok, failed, failed, failed, ok, ok, failed].map((completion) => {
    coverage.observe("a", read)(completion);
    return coverage.doubts.length;
  });
  expect(doubts).toEqual([0, 0, 0, 1, 1, 0, 1]);
  expect(coverage.tested("ok").map(describeTested)).toEqual(["23 reads"]);
});

test("an acquisition counts as contended only if all permits were held when it began", () => {
  const coverage = new Coverage("semaphore", semaphoreWorkload.situations());
  const begin = (f: string) => coverage.observe("a", { f, key: "k", value: null });
  begin("acquire")(ok);
  begin("acquire")(ok);
  const waiter = begin("acquire");
  begin("release")(ok);
  waiter(ok);
  begin("release")(failed);
  begin("acquire")(ok);
  expect(coverage.tested("ok")).toContainEqual(
    expect.objectContaining({ situation: "contended acquisitions", count: 1 }),
  );
});
