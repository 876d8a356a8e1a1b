import * as fc from "fast-check";
import { expect, it, vi } from "vitest";
import { del, put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { listRange } from "../ranges.ts";
import { ListCache } from "./list-cache.ts";

const BYTES = 4_096;
const ranges = ["", "/a", "/a/b", "/c"].flatMap((directory) =>
  [false, true].map((recursive) => listRange({ directory, limit: 100, recursive })),
);
const keys = ["/a", "/a/b", "/a/b/c", "/a/b/d/e", "/a-b", "/c/x", "/d"];

it("a cached list always equals a fresh read, after arbitrary writes", async () => {
  const change = fc.record({ key: fc.constantFrom(...keys), isPut: fc.boolean() });
  await fc.assert(
    fc.property(fc.array(fc.array(change, { maxLength: 2 }), { maxLength: 20 }), (rounds) => {
      const { machine, ...test } = machineWith();
      const lists = new ListCache();
      for (const changes of rounds) {
        for (const { key, isPut } of changes) test.run(isPut ? put(key, "v") : del(key));
        for (const range of ranges) {
          const read = machine.read(range);
          if (read.kind === "error") throw new Error(read.message);
          const kept = lists.find(machine, range, BYTES);
          if (kept !== undefined) expect(kept).toEqual({ ...read, isKept: true });
          else lists.keep(machine, range, BYTES, read);
          expect(lists.find(machine, range, BYTES)?.entries).toEqual(read.entries);
        }
      }
    }),
  );
});

it("a list stays cached while other directories change, and reports the current revision", () => {
  const { machine, run } = machineWith();
  run(put("/a/x", "1"));
  const lists = new ListCache();
  const [range = listRange({ directory: "/a", limit: 9 })] = ranges.slice(2);
  const read = machine.read(range);
  if (read.kind === "error") throw new Error(read.message);
  lists.keep(machine, range, BYTES, read);
  run(put("/b", "2"));
  const kept = lists.find(machine, range, BYTES);
  expect(kept?.entries).toBe(read.entries);
  expect(kept?.revision).toBe(2);
  run(put("/a/x/deep", "3"));
  expect(lists.find(machine, range, BYTES)).toBeUndefined();
});

it.each([
  { segment: 1_023, isCached: true },
  { segment: 1_000_000, isCached: false },
])("a list of a directory with a name of $segment bytes is cached: $isCached", ({ segment, isCached }) => {
  const { machine } = machineWith();
  const lists = new ListCache();
  const range = listRange({ directory: `/${"a".repeat(segment)}`, limit: 9 });
  const read = machine.read(range);
  if (read.kind === "error") throw new Error(read.message);
  lists.keep(machine, range, BYTES, read);
  expect(lists.find(machine, range, BYTES) !== undefined).toBe(isCached);
});

it("the list cache is not used for past revisions or another state machine", () => {
  const { machine, run } = machineWith();
  run(put("/a/x", "1"));
  const lists = new ListCache();
  const range = listRange({ directory: "/a", limit: 9 });
  const read = machine.read(range);
  if (read.kind === "error") throw new Error(read.message);
  lists.keep(machine, range, BYTES, read);
  expect(lists.find(machine, { ...range, revision: 1 }, BYTES)).toBeUndefined();
  expect(lists.find(machineWith().machine, range, BYTES)).toBeUndefined();
});

it("the list cache evicts the least recently used lists", () => {
  const { machine, run } = machineWith();
  for (const key of ["/a/x", "/b/x", "/c/x"]) run(put(key, "1"));
  const lists = new ListCache(2_500);
  const listOf = (directory: string) => listRange({ directory, limit: 9 });
  const keep = (directory: string): void => {
    const read = machine.read(listOf(directory));
    if (read.kind !== "error") lists.keep(machine, listOf(directory), BYTES, read);
  };
  const has = (directory: string): boolean => lists.find(machine, listOf(directory), BYTES) !== undefined;
  keep("/a");
  keep("/b");
  expect(has("/a")).toBe(true);
  keep("/c");
  expect([has("/a"), has("/b"), has("/c")]).toEqual([true, false, true]);
});

it("a large list is cached only on its second request", () => {
  const { machine, run } = machineWith();
  for (let key = 0; key < 200; key++) run(put(`/a/${key}`, "1"));
  const lists = new ListCache();
  const range = listRange({ directory: "/a", limit: 200 });
  const read = machine.read(range);
  if (read.kind === "error") throw new Error(read.message);
  lists.keep(machine, range, BYTES, read);
  expect(lists.find(machine, range, BYTES)).toBeUndefined();
  lists.keep(machine, range, BYTES, read);
  expect(lists.find(machine, range, BYTES)?.entries).toBe(read.entries);
});

function machineWith(): { machine: TestMachine["machine"]; run: TestMachine["run"] } {
  const test = new TestMachine();
  return { machine: test.machine, run: (command) => test.run(command) };
}

it("lists of short-lived directories do not accumulate beyond the change log", () => {
  const { machine, run } = machineWith();
  vi.spyOn(machine.changeLog, "firstRevision", "get").mockImplementation(() => machine.revision);
  const lists = new ListCache();
  for (let index = 1; index <= 100; index++) {
    run(put(`/jobs/${index}/key`));
    const range = listRange({ directory: `/jobs/${index}`, limit: 9 });
    const read = machine.read(range);
    if (read.kind === "error") throw new Error(read.message);
    lists.keep(machine, range, BYTES, read);
    expect(lists.find(machine, range, BYTES)).toBeDefined();
  }
  expect(lists.size).toBeLessThanOrEqual(2);
});
