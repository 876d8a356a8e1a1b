import { describe, expect, it } from "vitest";
import * as sdk from "#sdk";
import { exportedRecord, parsedLine } from "../keys/exported-key.ts";
import { clausesOf, compareOf, operationOf } from "./clause.ts";

const exportedKey = (line: string, number: number) => exportedRecord(parsedLine(line, number), number);

const { compare, op } = sdk;

describe("the transaction text format", () => {
  it("parses one clause per line, and skips comments and empty lines", () => {
    const text = "# hand over\nif /owner = me \n\nthen put /owner you\r\n  then get /a\nelse get /owner\n";
    expect(clausesOf(text)).toEqual({
      if: ["/owner = me"],
      then: ["put /owner you", "get /a"],
      else: ["get /owner"],
    });
    expect(clausesOf("# nothing\n")).toEqual({ if: [], then: [], else: [] });
    expect(() => clausesOf("if /a exists\nwhen /b exists")).toThrow(
      /line 2 does not start with if, then or else/,
    );
  });

  it.each([
    ["/a = me and you", compare.value("/a").equals("me and you")],
    ["/a =  indented ", compare.value("/a").equals(" indented ")],
    ["/a != ", compare.value("/a").notEquals("")],
    ['/a = "two\\nlines"', compare.value("/a").equals("two\nlines")],
    ["/a exists", compare.exists("/a")],
    ["/a missing", compare.missing("/a")],
    ["/a mod-revision = 42", compare.modRevision("/a").equals(42)],
    ["/a create-revision < 7", compare.createRevision("/a").lessThan(7)],
    // Text copied from a web page, with no-break spaces.
    ["/a\u00a0=\u00a0copied text", compare.value("/a").equals("copied text")],
    ["/a version>1", compare.version("/a").greaterThan(1)],
  ])("parses the condition %s", (clause, condition) => {
    expect(compareOf(clause, sdk)).toEqual(condition);
  });

  it.each([
    ["put /a  two words ", op.put("/a", " two words ")],
    ['put /a "\\"quoted\\""', op.put("/a", '"quoted"')],
    ["put\u00a0/a\u00a0copied text", op.put("/a", "copied text")],
    ["get /a", op.get("/a")],
    ["list /a", op.list("/a", { limit: 10_000 })],
    ["delete /a", op.delete("/a", { recursive: false })],
    ["del /a recursive", op.delete("/a", { recursive: true })],
  ])("parses the operation %s", (clause, operation) => {
    expect(operationOf(clause, sdk)).toEqual(operation);
  });

  it("shows the expected syntax for an invalid clause", () => {
    for (const wrong of ["a = b", "/a", "/a is b", "/a version = x", '/a = "open']) {
      expect(() => compareOf(wrong, sdk), wrong).toThrow(/cannot parse .*; write/);
    }
    for (const wrong of ["put /a", "get /a /b", "drop /a", "delete /a all"]) {
      expect(() => operationOf(wrong, sdk), wrong).toThrow(/cannot parse .*; write/);
    }
  });
});

describe("a line of an export", () => {
  it("decodes an export line to the original bytes", () => {
    expect(exportedKey('{"key":"/a","value":"ü","lease":0}', 1)).toEqual({
      key: "/a",
      value: Buffer.from("ü"),
      leased: false,
    });
    expect(exportedKey('{"key":"/a","value":"/wA=","encoding":"base64","lease":7}', 1)).toEqual({
      key: "/a",
      value: Buffer.from([0xff, 0]),
      leased: true,
    });
  });

  it.each(["{", "1", "{}", '{"key":"/a"}', '{"key":"/a","value":"","encoding":"hex"}'])(
    "rejects the invalid export line %s",
    (line) => {
      expect(() => exportedKey(line, 3)).toThrow(/^import: line 3 /);
    },
  );
});
