import { describe, expect, it, vi } from "vitest";
import { del, put, range, TestMachine } from "../../state-machine/machine.test-support.ts";
import { bytesOf, readBounded, readBoundedInSteps } from "./bounded-read.ts";

function machineOf(count: number, valueBytes: number): TestMachine {
  const test = new TestMachine();
  for (let i = 0; i < count; i++) {
    const key = `/d/${String(i).padStart(5, "0")}`;
    test.run({ ...put(key), value: new Uint8Array(valueBytes) });
  }
  return test;
}

const whole = range("/d/", { end: "/d0", limit: 10_000 });
const children = { ...whole, childrenOf: "/d/" };

describe("a bounded read", () => {
  it.each([
    ["flat", whole],
    ["children", children],
  ] as const)("a read of a %s range is paged by bytes, and the pages cover the whole range", (_, wanted) => {
    const { machine } = machineOf(100, 1_000);
    const seen: string[] = [];
    for (let key = wanted.key, more = true; more;) {
      const page = readBounded(machine, { ...wanted, key }, 10_000);
      if (page.kind === "error") throw new Error(page.message);
      expect(page.entries.reduce((sum, entry) => sum + bytesOf(entry), 0)).toBeLessThanOrEqual(10_000);
      seen.push(...page.entries.map((entry) => entry.key));
      more = page.more;
      key = `${seen.at(-1)}\0`;
    }
    expect(seen).toEqual(Array.from({ length: 100 }, (_, i) => `/d/${String(i).padStart(5, "0")}`));
  });

  it("a paged read at a past revision does not scan beyond its page to count keys", () => {
    const { machine } = machineOf(500, 1);
    const { revision } = machine;
    machine.apply(machine.appliedIndex + 1, 1, [
      { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body: put("/later") },
    ]);
    const page = readBounded(machine, { ...whole, limit: 20, revision }, 1_000_000);
    expect(page).toMatchObject({ kind: "range", more: true, count: 4 });
    expect(page.kind === "range" ? page.entries.length : 0).toBe(20);
    expect(readBounded(machine, { ...whole, limit: 500, revision }, 1_000_000)).toMatchObject({
      more: false,
    });
  });

  it("a page has at least one entry, however large", () => {
    const { machine } = machineOf(2, 5_000);
    expect(readBounded(machine, whole, 10)).toMatchObject({ entries: [{ key: "/d/00000" }], more: true });
  });

  it("a bounded read respects the range's limit, and sets `more`", () => {
    const { machine } = machineOf(100, 1);
    expect(readBounded(machine, { ...whole, limit: 70 }, 1e6)).toMatchObject({ more: true });
    const exact = readBounded(machine, { ...whole, limit: 100 }, 1e6);
    expect(exact.kind === "range" && [exact.entries.length, exact.more]).toEqual([100, false]);
    expect(readBounded(machine, range("/none", { end: "/nonf", limit: 5 }), 1e6)).toMatchObject({
      entries: [],
      more: false,
    });
  });

  it("a bounded read fetches in small batches, and skips large values beyond its byte limit", () => {
    const { machine } = machineOf(1_000, 1_000);
    let fetched = 0;
    const counting = {
      countChildren: () => {
        throw new Error("there are no children");
      },
      read: (wanted: typeof whole) => {
        const page = machine.read(wanted);
        if (page.kind === "range") fetched += page.entries.length;
        return page;
      },
    };
    readBounded(counting, whole, 10_000);
    expect(fetched).toBe(10);
  });
});

describe("a read in steps", () => {
  /**
   * Reads the children of /d, calling `between` between the steps. Returns the result and how many steps it
   * took.
   */
  function read(test: TestMachine, between: () => void, revision = 0) {
    const wanted = { ...children, revision };
    const steps = readBoundedInSteps(() => test.machine, wanted, 10_000_000);
    for (let count = 1; ; count += 1) {
      const step = steps.next();
      if (step.done) return { result: step.value, count };
      between();
    }
  }

  it("a stepped read returns one revision despite writes between its steps", () => {
    const test = machineOf(3_000, 1);
    const { revision } = test.machine;
    let at = 0;
    const { result, count } = read(test, () => {
      at += 1;
      test.run(del(`/d/0${at}000`));
      test.run(put(`/d/0${at}000a`));
    });
    expect(count).toBeGreaterThan(2);
    expect(result).toMatchObject({ kind: "range", revision, more: false });
    const keys = result.kind === "range" ? result.entries.map(({ key }) => key) : [];
    expect(keys).toEqual(Array.from({ length: 3_000 }, (_, i) => `/d/${String(i).padStart(5, "0")}`));
  });

  it("a stepped read restarts when its revision is compacted, unless that revision was requested", () => {
    const test = machineOf(3_000, 1);
    const { revision } = test.machine;
    let isCompacted = false;
    const compact = (): void => {
      if (isCompacted) return;
      isCompacted = true;
      test.run(put("/d/new"));
      test.run({ kind: "compact", revision: test.machine.revision });
    };
    expect(read(test, compact).result).toMatchObject({ revision: revision + 1, entries: { length: 3_001 } });
    isCompacted = false;
    expect(read(test, compact, revision + 1).result).toMatchObject({ code: "COMPACTED" });
  });

  it("counting a large directory's children in steps matches a single read", () => {
    // Freeze the clock, so that only the size limit ends a step.
    vi.spyOn(performance, "now").mockReturnValue(0);
    const test = machineOf(6_000, 1);
    for (const key of ["/d/00001/x", "/d/00001/x/y", "/e/a/1", "/e/a/2", "/e/b"]) test.run(put(key));
    const wanted = { ...range("/", { end: "0", limit: 10 }), childrenOf: "/" };
    const steps = readBoundedInSteps(() => test.machine, wanted, 10_000);
    expect(steps.next().done).toBe(false);
    const step = steps.next();
    const counts = {
      entries: [
        { key: "/d", childCount: 6_000 },
        { key: "/e", childCount: 2 },
      ],
    };
    expect(step).toMatchObject({ done: true, value: counts });
    expect(test.machine.read(wanted)).toMatchObject(counts);
  });
});
