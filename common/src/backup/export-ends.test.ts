import { describe, expect, it } from "vitest";
import { isCompleteExport, withEndMarks } from "./export-ends.ts";

const formats = {
  JSON: (key) => `${JSON.stringify({ key, value: " \t}" })}\n`,
  YAML: (key) => `---\nkey: ${key}\nvalue: |\n  # quorate export: end\n  {\t}\n`,
};

describe.each(Object.keys(formats))("an export in %s", (format) => {
  const exportOf = (...keys) =>
    keys.map((key, at) => withEndMarks(formats[format](key), at === 0, at === keys.length - 1));
  const [first, middle, last] = exportOf("/a", "/b", "/c");

  it.each([
    ["whole", [first, middle, last], true],
    ["of one key", exportOf("/a"), true],
    ["edited in the middle", [first, last], true],
    [
      "with Windows line ends and a blank line",
      [first, last, "\n"].map((text) => text.replaceAll("\n", "\r\n")),
      true,
    ],
    ["followed by another", [first, last, ...exportOf("/d")], true],
    ["empty", [], false],
    ["without its end", [first, middle], false],
    ["without its start", [middle, last], false],
    ["interrupted, and followed by another", [first, middle, ...exportOf("/d")], false],
    ["followed by other keys", [first, last, middle], false],
  ])("%s", async (_case, texts, isComplete) =>
    expect(await isCompleteExport(texts.join("").split("\n"))).toBe(isComplete),
  );
});

it("leaves the JSON as it is", () => {
  expect(JSON.parse(withEndMarks(formats.JSON("/a"), true, true))).toEqual({ key: "/a", value: " \t}" });
});
