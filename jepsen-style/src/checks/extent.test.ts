import { expect, it } from "vitest";
import { check } from "../index.ts";

const calls = (...all) =>
  all.flatMap(([f, key, value, output]) => [
    { process: 0, type: "invoke", f, key, value },
    { process: 0, type: "ok", f, key, output },
  ]);

it("counts the keys that are not linearizable", () => {
  const history = [..."abcde"].flatMap((key) => [
    ["write", key, 1],
    ["write", key, 1],
    ["read", key, null, "bde".includes(key) ? null : 1],
  ]);
  expect(check(calls(...history), "register")).toMatchObject({
    explanation: expect.stringContaining('\n  affected: 3 of 5 keys (key "b", key "d", key "e")\n'),
    partitions: 5,
    extent: { illegal: ['key "b"', 'key "d"', 'key "e"'], undecided: 0 },
  });
});

it("counts a key that is too hard as undecided", () => {
  const adds = Array.from({ length: 24 }, (_, n) => ({
    process: n + 1,
    f: "add",
    key: "hard",
    value: 2 ** n,
  }));
  const history = [
    ...calls(["read", "easy", null, 1]),
    ...["invoke", "ok"].flatMap((type) => adds.map((add) => ({ ...add, type }))),
    ...calls(["read", "hard", null, -1]),
  ];
  expect(check(history, "counter").explanation).toContain(
    'affected: 1 of 2 keys (key "easy"); 1 more undecided',
  );
});

it("counts the elements of a set that were lost, came back, or were never added", () => {
  const history = calls(
    ...[1, 2, 3, 4, 5, 6].map((element) => ["add", "s", element]),
    ["read", "s", null, [1, 2, 3, 4, 5]],
    ["remove", "s", 1],
    ["remove", "s", 2],
    ["read", "s", null, [2, 3, 9]],
  );
  const { explanation, extent } = check(history, "set");
  expect(extent.elements.toSorted()).toEqual(["2", "4", "5", "6", "9"]);
  expect(explanation).toContain("affected: at least 5 elements (");
});
