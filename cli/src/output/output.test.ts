import { describe, expect, it } from "vitest";
import { memoryTerminal } from "../../test-support/memory-terminal.ts";
import { colorsFor } from "./colors.ts";
import { type OutputFormat, outputIn } from "./output.ts";
import { ago, count, span } from "./quantity.ts";

const elements = [
  { key: "/a", modRevision: 7 },
  { key: "/b", modRevision: 10 },
];

/** Returns the output for two elements or none, printed as a document, a streamed list or events. */
async function printed(
  format: OutputFormat,
  as: "document" | "list" | "events",
  shown: readonly { readonly key: string }[] = elements,
): Promise<string> {
  const terminal = memoryTerminal();
  const output = await outputIn(format, terminal, colorsFor("auto", terminal));
  const lines = shown.map((each) => [() => each, () => `${each.key}\n`] as const);
  if (as === "document") output.document({ nodes: shown }, () => "/a\n/b\n", shown);
  else if (as === "events") for (const line of lines) output.event(...line);
  else {
    const list = output.list("nodes");
    for (const line of lines) list.add(...line);
    list.end();
  }
  return terminal.stdout();
}

describe("the output of a command", () => {
  it.each(["document", "list"] as const)(
    "prints a %s as one JSON document, or as one line per element",
    async (as) => {
      expect(await printed("text", as)).toBe("/a\n/b\n");
      expect(JSON.parse(await printed("json", as))).toEqual({ nodes: elements });
      expect(JSON.parse(await printed("json", as, []))).toEqual({ nodes: [] });
      expect(await printed("jsonl", as)).toBe(
        '{"key":"/a","modRevision":7}\n{"key":"/b","modRevision":10}\n',
      );
      expect(await printed("yaml", as)).toBe(
        "nodes:\n  - key: /a\n    modRevision: 7\n  - key: /b\n    modRevision: 10\n",
      );
      expect(await printed("yaml", as, [])).toBe("nodes: []\n");
      expect(await printed("table", as)).toMatch(/^KEY +MOD REVISION\n\/a +7\n\/b +10\n$/);
      for (const format of ["jsonl", "table"] as const) expect(await printed(format, as, [])).toBe("");
    },
  );

  it("prints one document per event for a streaming command", async () => {
    expect(await printed("text", "events")).toBe("/a\n/b\n");
    for (const format of ["json", "jsonl"] as const) {
      expect(await printed(format, "events")).toBe(
        '{"key":"/a","modRevision":7}\n{"key":"/b","modRevision":10}\n',
      );
    }
    expect(await printed("yaml", "events")).toBe(
      "---\nkey: /a\nmodRevision: 7\n---\nkey: /b\nmodRevision: 10\n",
    );
  });

  it("a streamed table shows every field and caps column widths", async () => {
    const rows = [{ key: "/a" }, { key: "/b", value: "x".repeat(1_000), lease: 0 }, { key: "/c", lease: 1 }];
    const lines = (await printed("table", "events", rows)).split("\n");
    expect(lines.map((line) => line.slice(0, 3).trim())).toEqual(["KEY", "/a", "KEY", "/b", "/c", ""]);
    expect(lines[2]).toMatch(/^KEY +VALUE +LEASE$/);
    expect(lines[4]?.length).toBeLessThan(80);
  });
});

describe("quantities", () => {
  it("pluralizes nouns to match their counts", () => {
    expect([0, 1, 2].map((number) => count(number, "key"))).toEqual(["0 keys", "1 key", "2 keys"]);
  });

  it.each([
    [0, "0ms"],
    [999, "999ms"],
    [1_500, "1.5s"],
    [59_999, "1m"],
    [90_000, "1m 30s"],
    [3_600_000, "1h"],
    [90_061_000, "1d 1h"],
  ])("formats %i ms as %s", (ms, text) => {
    expect(span(ms)).toBe(text);
  });

  it("formats relative times as past, never as future", () => {
    const now = Date.parse("2026-12-21T10:00:00Z");
    expect(ago("2026-12-21T07:30:00.000Z", now)).toBe("2h 30m ago");
    expect(ago("2026-12-21T10:00:09.000Z", now)).toBe("0ms ago");
  });
});
