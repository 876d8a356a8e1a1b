import { expect, it } from "vitest";
import { jsonOfYaml, yamlOfJson } from "./yaml.ts";

it("converts JSON to equivalent YAML", () => {
  const value = {
    name: "x: y",
    no: "no",
    true: ["true", true, null, "12", 12],
    empty: [{}, [], ""],
    lines: "a\nb\n",
    deep: { "a b": [{ c: 1, d: [[2]] }] },
  };
  const shown = yamlOfJson(JSON.stringify(value));
  expect(JSON.parse(jsonOfYaml(shown))).toEqual(value);
  expect(shown).toContain("lines: |\n  a\n  b\n");
  expect(shown).toContain('name: "x: y"');
  expect(shown).not.toContain("{ c");
});

it("YAML conversion preserves numbers exactly as written", () => {
  expect(yamlOfJson('{"id":9007199254740993,"ratio":1.0,"far":1e400}')).toBe(
    "id: 9007199254740993\nratio: 1.0\nfar: 1e400\n",
  );
  expect(jsonOfYaml("id: 9007199254740993\nn: 7")).toBe('{\n  "id": "9007199254740993",\n  "n": 7\n}');
});

it("reports the position of a YAML syntax error", () =>
  expect(() => jsonOfYaml("a: [1\nb: 2")).toThrow(/line 2/));

it("quotes text that a YAML 1.1 reader would take for a boolean", () =>
  expect(yamlOfJson('{"country":"NO","mode":"off"}')).toBe('country: "NO"\nmode: "off"\n'));

it("converts every document, resolves merge keys, and rounds no decimal", () => {
  expect(jsonOfYaml("a: 1\n---\nb: 2\n")).toBe('{\n  "a": 1\n}\n{\n  "b": 2\n}');
  expect(JSON.parse(jsonOfYaml("base: &b {x: 1}\nmine: {<<: *b, y: 2}")).mine).toEqual({ x: 1, y: 2 });
  expect(JSON.parse(jsonOfYaml("[0.12345678901234567890123, 1.50, 1e3, -0.025]"))).toEqual([
    "0.12345678901234567890123",
    1.5,
    1000,
    -0.025,
  ]);
});
