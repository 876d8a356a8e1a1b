import { expect, it } from "vitest";
import { TIMES_LEVEL } from "../limits.ts";
import { del, put, TestMachine } from "../machine.test-support.ts";
import { timeOfChange } from "./entry.ts";

function runAt(t, timeMs, body) {
  t.stamp = { timeMs, ledMs: 0 };
  return t.run(body);
}

const timesOf = (t, key) => [...t.machine.history({ key, from: 0, to: 0 })].map(timeOfChange);

it("records the leader's time with each change from level 16 on, even if it goes back", () => {
  const t = new TestMachine();
  t.reachLevel(TIMES_LEVEL - 1);
  runAt(t, 100, put("/a"));
  t.reachLevel(TIMES_LEVEL);
  runAt(t, 9e12, put("/a"));
  runAt(t, 300, del("/a"));
  runAt(t, 400, put("/a"));
  t.flush();
  t.restart();
  expect(timesOf(t, "/a")).toEqual([undefined, 9e12, 300, 400]);
  expect([0, 1, 2, 3, 4, 5].map((revision) => t.machine.timeOf(revision))).toEqual([
    ...[undefined, undefined, 9e12, 300, 400, undefined],
  ]);
});

it("keeps the time of a current version through compaction, and shows it without the value", () => {
  const t = new TestMachine({}, { inlineValueBytesMax: 2 });
  t.reachLevel(TIMES_LEVEL);
  runAt(t, 100, put("/a", "large"));
  runAt(t, 200, put("/b"));
  t.run({ kind: "compact", revision: 2 });
  t.flush();
  t.restart();
  expect(t.range("/a").entries[0].entry.timeMs).toBe(100);
  expect(t.range("/a", { keysOnly: true }).entries[0].entry.timeMs).toBe(100);
});

it("includes the times in the state hash", () => {
  const [first, second] = [100, 101].map((timeMs) => {
    const t = new TestMachine();
    t.reachLevel(TIMES_LEVEL);
    runAt(t, timeMs, put("/a"));
    return t.machine.hash;
  });
  expect(first).not.toBe(second);
});
