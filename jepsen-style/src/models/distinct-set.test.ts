import { expect, test } from "vitest";
import { analyseSet } from "./distinct-set.ts";
import type { SetOperation } from "./set-changes.ts";

const add = { f: "add", value: "a" } as const;
const read = (...elements: string[]) => ({ f: "read", elements }) as const;

test.each<[string, SetOperation["call"][]]>([
  ["legal", [add, read("a"), add, read("a")]],
  ["legal", [add, read(), add, read("a")]],
  ["illegal", [add, add, read()]],
  ["undecided", [add, add, { f: "remove", value: "a" }, read("a")]],
])("without a search, a history that retries an add after a timeout is %s: %j", (kind, calls) => {
  const operations = calls.map((call, id) => ({
    id,
    call,
    invokedAt: 2 * id,
    completedAt: id === 0 ? undefined : 2 * id + 1,
  }));
  expect(analyseSet(operations).kind).toBe(kind);
});

// With work and memory for each pair of a read and an earlier removal, this history would need 40 GB.
test("decides a long history of a set whose elements are removed again", () => {
  const calls = Array.from({ length: 100_000 }, (_, n) => [
    { f: "add", value: String(n) },
    { f: "read", elements: [String(n)] },
    { f: "remove", value: String(n) },
  ]).flat();
  const operations = calls.map((call, id) => ({ id, call, invokedAt: 2 * id, completedAt: 2 * id + 1 }));
  expect(analyseSet(operations)).toEqual({ kind: "legal" });
});
