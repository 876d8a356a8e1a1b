import { expect, it } from "vitest";
import { formatted, syntaxProblem } from "./syntax.ts";

it("formats without changing numbers or comments", () => {
  expect(formatted("json", '{"id":9007199254740993,"r":1.0}\n')).toBe(
    '{\n  "id": 9007199254740993,\n  "r": 1.0\n}\n',
  );
  expect(formatted("yaml", "a:\n      id: 9007199254740993 # big\n      v:   1.10\n---\nb:   007\n")).toBe(
    "a:\n  id: 9007199254740993 # big\n  v: 1.10\n---\nb: 007\n",
  );
});

it("reports syntax errors, and does not format invalid text", () => {
  expect(syntaxProblem("json", '{"a" 1}')).toMatchObject({ at: 5 });
  expect(syntaxProblem("yaml", "a: [1\nb: 2")?.message).toMatch(/^Invalid YAML: .*line 2/);
  expect(syntaxProblem("text", "{")).toBeUndefined();
  expect(() => formatted("json", "{")).toThrow("syntax error");
});

it("reports a name that occurs twice in one JSON object", () => {
  expect(syntaxProblem("json", '{"a": {"b": 1}, "b": [{"a": ":"}, {"a": "{"}]}')).toBeUndefined();
  expect(syntaxProblem("json", '{"a": 1, "b": {}, "\\u0061": 2}')).toMatchObject({ at: 18 });
});
