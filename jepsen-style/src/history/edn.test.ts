import { describe, expect, test } from "vitest";
import { parseEdn } from "./edn.ts";

describe("EDN parses to its JSON equivalent", () => {
  test.each<[string, unknown]>([
    ["nil", null],
    [" true ", true],
    ["-12", -12],
    ["1.5e3", 1500],
    ["12N", 12],
    ["9007199254740993", 9007199254740993n],
    [":a/b", ":a/b"],
    ["sym", "sym"],
    ['"a \\"b\\"\\n\\u0041"', 'a "b"\nA'],
    ['"two\nlines"', "two\nlines"],
    ["\\a", "a"],
    ["\\newline", "\n"],
    ["[1, 2 (3 4)]", [1, 2, [3, 4]]],
    ["#{3 1 2}", [1, 2, 3]],
    ["{:a 1, 2 [3]}", { ":a": 1, "2": [3] }],
    ['#inst "2020-01-01"', "2020-01-01"],
    ["#jepsen.history.Op{:f :read}", { ":f": ":read" }],
    ["[1 #_ 2 #_[3] 4 ; five\n 6]", [1, 4, 6]],
  ])("parses the EDN %s", (text, value) => {
    expect(parseEdn(text)).toEqual(value);
  });

  test.each([
    ["", /expected a value, found the end/],
    ["[1 2", /expected a value, found the end/],
    ["[1 2)", /expected a value, found "\)"/],
    ["1 2", /expected nothing more, found "2"/],
    ['"open', /expected the end of a string/],
    ["{:a}", /expected a value for each key/],
    ["[".repeat(10_000), /expected at most 200 levels/],
  ])("rejects the invalid EDN %.20s", (text, message) => {
    expect(() => parseEdn(text)).toThrow(message);
  });
});
