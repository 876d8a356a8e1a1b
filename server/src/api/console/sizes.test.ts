import { expect, it } from "vitest";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { sizes } from "./sizes.ts";

function sizesOf(values) {
  const t = new TestMachine();
  for (const [key, value] of values) t.run(put(key, value));
  const bytes = values.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
  const stat = async () => ({ keys: values.length, bytes });
  return sizes({ path: "/" }, { stat }, { afterApply: async (read) => read(t.machine) });
}

it("reports the size of each child of a directory", async () => {
  expect(
    await sizesOf([
      ["/a", "1"],
      ["/a!", "22"],
      ["/a/b", "333"],
    ]),
  ).toEqual({
    path: "/",
    keys: 3,
    bytes: 15,
    parts: [
      { path: "/a!", isDirectory: false, keys: 1, bytes: 5 },
      { path: "/a", isDirectory: true, keys: 2, bytes: 10 },
    ],
  });
});

it("finds the largest children wherever they are, and combines the others", async () => {
  const many = (prefix, length) =>
    Array.from({ length }, (_, at) => [`${prefix}${10_000 + at}`, "x".repeat(20)]);
  // The directory begins with the last key of a step, when it is still the smallest child.
  const { parts, others } = await sizesOf([
    ...many("/a", 1_999),
    ["/b/0", ""],
    ...many("/b/", 3_000),
    ...many("/c", 3_000),
    ["/d", "x".repeat(900)],
  ]);
  expect(parts.filter(({ bytes }) => bytes > 100)).toMatchObject([
    { path: "/b", keys: 3_001 },
    { path: "/d", bytes: 902 },
  ]);
  expect([parts.length, others.keys]).toEqual([200, 4_999 - 198]);
});
