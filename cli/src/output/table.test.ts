import { stripVTControlCharacters } from "node:util";
import { describe, expect, it } from "vitest";
import { nodeTable } from "../cluster/node-table.ts";
import { colorsFor } from "./colors.ts";
import { tableLines, widthOf } from "./table.ts";

describe("a table", () => {
  it("aligns names left and numbers right, without trailing spaces", () => {
    const columns = [
      { heading: "NAME", align: "left" },
      { heading: "N", align: "right" },
      { heading: "NOTE", align: "left" },
    ] as const;
    expect(
      tableLines(columns, [
        ["a", "100", "x"],
        ["longer", "1", ""],
      ]),
    ).toEqual(["NAME      N  NOTE", "a       100  x", "longer    1"]);
  });

  it("formats a table with more rows than the engine's argument limit", () => {
    const rows = Array.from({ length: 200_000 }, (_, at) => [String(at)]);
    const lines = tableLines([{ heading: "N", align: "right" }], rows);
    expect([lines.length, lines[0], lines.at(-1)]).toEqual([200_001, "     N", "199999"]);
  });

  it("drops optional columns on a narrow terminal, and highlights the leader", () => {
    const node = {
      endpoint: "127.0.0.1:7400",
      version: "0.9.0",
      term: 1,
      revision: 2,
      appliedIndex: 3,
      history: "0123456789abcdef",
      diskLow: false,
      memoryLow: false,
      problem: null,
    };
    const nodes = [
      { ...node, name: "n1", role: "leader" },
      { ...node, name: "n2", role: "follower" },
    ] as const;
    expect(nodeTable(nodes, { columns: 90 })[0]).toMatch(/HISTORY +VERSION$/);
    for (const columns of [60, 40]) {
      const lines = nodeTable(nodes, { columns });
      expect(Math.max(...lines.map((line) => line.length))).toBeLessThanOrEqual(columns);
      expect(lines[1]).toMatch(/^n1 .* leader /);
    }
    const [, leader = "", follower = ""] = nodeTable(nodes, {
      colors: colorsFor("always", { interactive: false, env: {} }),
    });
    expect(stripVTControlCharacters(leader)).not.toBe(leader);
    expect(stripVTControlCharacters(follower)).toBe(follower);
  });

  it("shows a dash for the unknown fields of an unreachable node", () => {
    const node = {
      name: null,
      endpoint: "h:1",
      role: "unreachable",
      version: null,
      term: null,
      revision: null,
      appliedIndex: null,
      history: null,
      diskLow: null,
      memoryLow: null,
      problem: "connection refused",
    };
    expect(nodeTable([{ ...node, role: "unreachable" }])[1]).toBe(
      "-     h:1       unreachable     -         -        -  -        -",
    );
  });
});

it("aligns characters that take two columns", () => {
  const columns = ["KEY", "VALUE"].map((heading) => ({ heading, align: "left" }));
  expect(
    tableLines(columns, [
      ["/配置", "1"],
      ["/abcd", "2"],
    ]),
  ).toEqual(["KEY    VALUE", "/配置  1", "/abcd  2"]);
});

it("does not measure a long value character by character", () => {
  const value = `配${"x".repeat(1 << 20)}`;
  expect(widthOf(value)).toBe(value.length);
});
