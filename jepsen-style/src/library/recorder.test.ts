import { expect, it } from "vitest";
import { checkTexts } from "../checks/history-check.js";
import { recordOfTexts } from "../reports/run-record.js";
import { Recorder } from "./recorder.js";

const textsOf = (files) => files.map((lines, at) => ({ name: `${"abc"[at]}.jsonl`, lines }));
const checked = (...files) => checkTexts(textsOf(files), { model: { name: "register" } });
const write = (recorder, input) => recorder.record({ f: "write", key: "x", input }, () => null);
const read = (recorder, output) => recorder.record({ f: "read", key: "x" }, () => output);

/** Two recorders that take turns. The second one's last read returns `lastRead`. */
async function inTurns(lastRead) {
  const [a, b] = [new Recorder(), new Recorder()];
  await write(a, 1);
  await read(b, 1);
  await write(a, 2);
  await read(b, lastRead);
  return [a, b];
}

function withClock({ lines: [first, ...rest] }, change) {
  const event = JSON.parse(first);
  return [JSON.stringify({ ...event, clock: { ...event.clock, ...change(event.clock) } }), ...rest];
}

it.each([
  [2, "ok"],
  [1, "illegal"],
])("merges files by time, in either order: a last read of %i is %s", async (lastRead, verdict) => {
  const [a, b] = await inTurns(lastRead);
  const result = checked(a.lines, b.lines);
  expect([result.verdict, result.notes]).toEqual([verdict, undefined]);
  expect(checked(b.lines, a.lines).verdict).toBe(verdict);
});

it("lets a call that was open when its file was saved take effect", async () => {
  const [a, b] = [new Recorder(), new Recorder()];
  await write(a, 1);
  await read(b, 1);
  expect(checked(a.lines.slice(0, 1), b.lines).verdict).toBe("ok");
});

it("reports the times and faults of merged files", async () => {
  const [a, b] = await inTurns(2);
  const nemesis = new Recorder();
  nemesis.fault("kill");
  await read(b, 2);
  const { isTimed, operations, faults, duration } = recordOfTexts(
    textsOf([nemesis.lines, a.lines, b.lines]),
    undefined,
  );
  expect([isTimed, operations.length]).toEqual([true, 5]);
  expect(faults[0].startedAt).toBeGreaterThan(0);
  expect(faults[0].startedAt).toBeLessThan(duration);
});

it("rejects files whose order of calls is unknown", async () => {
  const [a, b] = await inTurns(2);
  const changed = (change) => () => checked(a.lines, withClock(b, change));
  expect(changed(() => ({ boot: "other" }))).toThrow(/b\.jsonl.*merged with a\.jsonl.*different machines/);
  expect(changed(({ zeroMs }) => ({ zeroMs: zeroMs + 60_000 }))).toThrow("restarted or slept");
  expect(changed(() => ({ startNs: "soon" }))).toThrow('expected "clock"');
  const unnamed = b.lines.map((line) => JSON.stringify({ ...JSON.parse(line), clock: undefined }));
  const timed = ['{"f": "read", "key": "x", "output": 1, "call": 1, "return": 2}'];
  for (const other of [unnamed, timed]) {
    expect(() => checked(a.lines, other)).toThrow("Recorder of this release");
    expect(() => checked(other, a.lines)).toThrow("Recorder of this release");
  }
});

it("rejects a recording that is given twice, or appended to another", async () => {
  const [a, b] = await inTurns(2);
  expect(() => checked(a.lines, b.lines, a.lines)).toThrow("the same recording as a.jsonl");
  expect(() => checkTexts([{ lines: [...a.lines, ...b.lines] }], { model: { name: "register" } })).toThrow(
    "pass each Recorder's file separately",
  );
});
