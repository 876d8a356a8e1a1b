import { expect, it } from "vitest";
import { parseDocument } from "./documents.ts";

const parsed = (text: string, what = "VALUE", warnings: string[] = []): Promise<unknown> =>
  parseDocument(what, text, (line) => warnings.push(line));

it("a document is read from JSON and YAML", async () => {
  expect(await parsed("requests: 100\nratio: 0.50\nfactor: 1.0\nzip: '01234'")).toEqual({
    requests: 100,
    ratio: 0.5,
    factor: 1,
    zip: "01234",
  });
  expect(await parsed('{"version": 1.10, "many": 1e5}')).toEqual({ version: 1.1, many: 100_000 });
});

it.each([
  ["0041791234567", 41_791_234_567],
  ["+4930123456", 4_930_123_456],
  ["0644", 644],
  ["9.90", 9.9],
  ["1e5", 100_000],
  ["0xFF", 255],
  ["NaN", "NaN"],
])("%s is read as YAML defines it, with a warning", async (text, value) => {
  const warnings: string[] = [];
  expect(await parsed(`a: ${text}`, "a.yaml", warnings)).toEqual({ a: value });
  expect(warnings).toEqual([expect.stringContaining(`a.yaml: ${text} is read as`)]);
});

it.each([
  ['{\n // per second\n "requests": 100\n}', /comment with a slash/],
  ['{"open": false // until Monday\n}', /comment with a slash/],
  ['{"open": false /* until Monday */}', /comment with a slash/],
  ["open: false // until Monday", /comment with a slash/],
  ["{requests:100}", /field without a value/],
  ['{"requests": 1,500}', /field without a value/],
  ['{"a":{"n":}}', /"n" has no value after its colon/],
  ["{“requests”: 100}", /curly quotes/],
  ['{"ratio": NaN}', /no number NaN/],
  ["[-Infinity]", /no number -Infinity/],
  ["Infinity", /no number Infinity/],
])("mistyped JSON is rejected whatever the file is called: %s", async (text, reason) => {
  for (const what of ["a.json", "stdin"]) await expect(parsed(text, what)).rejects.toThrow(reason);
});

it("a .json file requires quoted strings, but accepts unambiguous YAML syntax", async () => {
  await expect(parsed('{"a": None}', "a.json")).rejects.toThrow("None is not a JSON value");
  expect(await parsed("{a: 1, 'b': [true,],}", "a.json")).toEqual({ a: 1, b: [true] });
  expect(await parsed("{a: None, b: [http://x/y, /api/*, //cdn/z], c: }")).toEqual({
    a: "None",
    b: ["http://x/y", "/api/*", "//cdn/z"],
    c: null,
  });
});

it("an unquoted word in JSON from stdin is read as a string, with a warning", async () => {
  const warnings: string[] = [];
  expect(await parsed('{"on": tru}', "stdin", warnings)).toEqual({ on: "tru" });
  expect(warnings).toEqual([expect.stringContaining("tru is not a JSON value")]);
});

it("a no-break space does not silently turn a YAML field or list item into a string", async () => {
  for (const text of ["limits:\n  requests:\u00a0100", "hosts:\n  -\u00a0db1"]) {
    await expect(parsed(text)).rejects.toThrow("would be read as a string; it has no-break spaces");
  }
  expect(await parsed("a: 'b:\u00a0c'\nprice: 5\u00a0€")).toEqual({ a: "b:\u00a0c", price: "5\u00a0€" });
});

it("reports why a document cannot be parsed", async () => {
  await expect(parsed("a: 1\rb: 2\r")).rejects.toThrow("neither JSON nor YAML: ");
  await expect(parsed("```yaml\na: 1\n```\n")).rejects.toThrow("neither JSON nor YAML: ");
});

it.each([
  ["A=1\nB=2\n", /line breaks/],
  ['GREETING="order #7"\r\n', /comments/],
  ["a: 1\n---\na: 2\n", /several YAML documents/],
])("rejects %j, of which a part would be lost", async (text, cause) => {
  await expect(parsed(text)).rejects.toThrow(cause);
});
