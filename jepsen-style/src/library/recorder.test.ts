import { describe, expect, it } from "vitest";
import { checkTexts } from "../checks/history-check.ts";
import { recordOfTexts } from "../reports/run-record.ts";
import { check } from "./check.ts";
import { Recorder } from "./recorder.ts";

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
  await write(b, 0);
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

const circular = {};
circular.self = circular;

describe.each([
  ["a circular object", circular],
  ["the Response of fetch", new Response("1")],
  ["a function", () => 1],
])("a call that returns %s", (_, response) => {
  const register = (outputOfWrite) => ({
    init: () => null,
    step: (state, { f, input, output }) =>
      f === "read" ? { state, output: state } : outputOfWrite({ state: input }, output),
  });
  async function staleRead() {
    const recorder = new Recorder();
    for (const input of [1, 2])
      expect(await recorder.record({ f: "write", key: "x", input }, () => response)).toBe(response);
    await read(recorder, 1);
    return recorder;
  }

  it("has succeeded", async () => {
    for (const model of ["register", register((next) => next)])
      expect(check(await staleRead(), model)).toMatchObject({ verdict: "illegal", indeterminate: 0 });
  });

  it("is rejected if the model needs its output", async () => {
    const recorder = await staleRead();
    const compares = register((next) => ({ ...next, output: "OK" }));
    const inspects = register((next, output) => (output === undefined || output === "OK" ? next : undefined));
    for (const model of [compares, inspects])
      expect(() => check(recorder, model)).toThrow("needs the output of write, which was not JSON");
    await read(recorder, response);
    expect(() => check(recorder, "register")).toThrow("line 8: the model needs the output of read");
  });
});

it("shows a violation with its time of day and the fields that the recording added", async () => {
  const beganMs = Date.now();
  const recorder = new Recorder();
  await write(recorder, 1);
  await recorder.record({ f: "read", key: "x", client: "web" }, (_, details) => {
    Object.assign(details, { server: "\u001b<b>", response: circular, trace: "x".repeat(300) });
    return null;
  });
  const { explanation, illegal, notes } = check(recorder, "register");
  const { time } = illegal.counterexample.operations[1];
  // The tolerance distinguishes the time of day from the time since the start of the process or the machine.
  expect(Date.parse(time)).toBeGreaterThan(beganMs - 1_000);
  expect(Date.parse(time)).toBeLessThan(Date.now() + 1_000);
  expect(explanation).toContain(
    `lines 3-4, ${time}, client "web", server "\\u001b<b>", response {"$notJson"`,
  );
  expect(explanation).toContain('trace "(302 characters)"');
  expect(notes).toBeUndefined();
});
