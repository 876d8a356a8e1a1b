import { expect, it } from "vitest";
import { del, put, range, TestMachine } from "../../state-machine/machine.test-support.ts";
import { readUnpagedInSteps } from "./unpaged-read.ts";

const keysOf = (count: number): string[] =>
  Array.from({ length: count }, (_, at) => `/d/${String(at).padStart(5, "0")}`);

function machineOf(count: number): TestMachine {
  const test = new TestMachine();
  for (const key of keysOf(count)) test.run(put(key));
  return test;
}

/** Runs an incremental read, calling `between` after each step. */
function read(
  test: TestMachine,
  wanted: Parameters<typeof readUnpagedInSteps>[1],
  between: () => void,
  bytesMax = 1e9,
) {
  const steps = readUnpagedInSteps(() => test.machine, wanted, bytesMax);
  for (let step = steps.next(); ; step = steps.next()) {
    if (step.done) return step.value;
    between();
  }
}

const all = range("/d/", { end: "/d0", limit: 0 });

it("an unpaged read returns all entries and the count of one revision despite concurrent writes", () => {
  const test = machineOf(3_000);
  const { revision } = test.machine;
  let at = 0;
  const change = (): void => {
    test.run(del(`/d/0${at}000`));
    test.run(put(`/d/0${at}000a`));
    at += 1;
  };
  const result = read(test, all, change);
  expect(at).toBeGreaterThan(1);
  expect(result).toMatchObject({ revision, more: false, count: 3_000 });
  expect(result.kind === "range" && result.entries.map(({ key }) => key)).toEqual(keysOf(3_000));
});

it("an unpaged read counts keys beyond its limit, at current and past revisions", () => {
  const test = machineOf(20_000);
  const { revision } = test.machine;
  expect(read(test, { ...all, limit: 7 }, () => undefined)).toMatchObject({ more: true, count: 20_000 });
  test.run(del("/d/00001"));
  const past = { ...all, limit: 7, revision };
  expect(read(test, past, () => undefined)).toMatchObject({
    more: true,
    count: 20_000,
    entries: { length: 7 },
  });
  expect(read(test, { ...past, countOnly: true }, () => undefined)).toMatchObject({
    more: false,
    count: 20_000,
  });
});

it("an unpaged read restarts after a compaction, or fails if the compacted revision was requested", () => {
  const test = machineOf(3_000);
  const { revision } = test.machine;
  let isCompacted = false;
  const compact = (): void => {
    if (isCompacted) return;
    isCompacted = true;
    test.run(put("/d/new"));
    test.run({ kind: "compact", revision: test.machine.revision });
  };
  expect(read(test, all, compact)).toMatchObject({ revision: revision + 1, count: 3_001 });
  isCompacted = false;
  expect(read(test, { ...all, revision: revision + 1 }, compact)).toMatchObject({ code: "COMPACTED" });
});

it("an unpaged read is rejected beyond the response size limit", () => {
  expect(read(machineOf(100), all, () => undefined, 1_000)).toMatchObject({
    code: "TOO_LARGE",
    message: expect.stringContaining("read fewer keys at a time"),
  });
});

it("an unpaged read's memory limit excludes values shared with the state", () => {
  const test = new TestMachine();
  const keys = keysOf(20);
  for (const key of keys) test.run(put(key, "x".repeat(1_000)));
  const past = { ...all, revision: test.machine.revision };
  test.run(put("/other"));
  expect(read(test, past, () => undefined, 10_000)).toMatchObject({ count: 20 });
  for (const key of keys) test.run(put(key, "y".repeat(1_000)));
  expect(read(test, all, () => undefined, 10_000)).toMatchObject({ count: 20 });
  expect(read(test, past, () => undefined, 10_000)).toMatchObject({ code: "TOO_LARGE" });
});

it("an unpaged read's memory limit includes values loaded from disk, and its error suggests paging", () => {
  const test = new TestMachine();
  for (const key of keysOf(20)) test.run(put(key, "x".repeat(10_000)));
  expect(read(test, all, () => undefined, 50_000)).toMatchObject({
    code: "TOO_LARGE",
    message: expect.stringContaining("in pages with a limit"),
  });
  for (const smaller of [{ limit: 4 }, { keysOnly: true }]) {
    expect(read(test, { ...all, ...smaller }, () => undefined, 50_000)).toMatchObject({ count: 20 });
  }
});
