import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Script } from "node:vm";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { checkTexts } from "../checks/history-check.ts";
import { textsOf } from "../checks/reading.ts";
import { drawCharts } from "./charts.ts";
import { renderReport } from "./page.ts";
import { readRecord } from "./run-record.ts";

const HOSTILE = '</script><img src="http://example.org/">';

/** A history with a stale read during a pause. Times are in milliseconds. */
const events = [
  [0, "invoke", "write", HOSTILE],
  [10, "ok", "write", HOSTILE],
  [20, "invoke", "write", 2],
  [30, "ok", "write", 2],
  [40, "invoke", "read", null],
  [50, "ok", "read", HOSTILE],
] as const;

describe("the report of a run", () => {
  let directory = "";
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), "quorate-report-"));
  });
  afterEach(() => rmSync(directory, { recursive: true }));

  function render(times: boolean): string {
    const history = join(directory, "history.jsonl");
    const nemesis = join(directory, "nemesis.jsonl");
    const lines = events.map(([ms, type, f, value]) => {
      return { process: 0, type, f, value, ...(times ? { time: ms * 1_000_000 } : {}) };
    });
    writeFileSync(history, lines.map((line) => JSON.stringify(line)).join("\n"));
    const fault = { nemesis: "pause", description: "paused n1" };
    const strikes = [
      { time: 15_000_000, action: "strike", ...fault },
      { time: 45_000_000, action: "heal", ...fault },
    ];
    writeFileSync(nemesis, strikes.map((line) => `${JSON.stringify(line)}\n`).join(""));
    const check = checkTexts(textsOf({ file: history }), { model: { name: "register" } });
    const record = readRecord(history, nemesis);
    return renderReport({
      title: "a run",
      verdict: check.verdict,
      reasons: [],
      facts: { Nodes: "3" },
      check,
      record,
    });
  }

  test("the report is a self-contained page that escapes data from the cluster", () => {
    const page = render(true);
    expect(page).not.toMatch(/<img|<link|<script src|@import|url\((?!#)/);
    expect(page).toContain("&lt;img src=");
    expect(page.match(/<\/script>/g)).toHaveLength(2);
  });

  test("the report's timeline has every operation, and marks those in the anomaly", () => {
    const page = render(true);
    const data = /<script type="application\/json" id="data">(.*)<\/script>/.exec(page)?.[1] ?? "";
    const { operations, labels, texts, duration } = JSON.parse(data);
    expect(operations.map((row: number[]) => row.slice(0, 4))).toEqual([
      [0, 0, 10, 0],
      [0, 20, 30, 0],
      [0, 40, 50, 0],
    ]);
    expect(labels).toEqual([
      ["0 1", "1"],
      ["0 3", "2"],
      ["0 5", "3"],
    ]);
    expect([texts, duration]).toEqual([expect.arrayContaining(["read", "2"]), 50]);
  });

  test("the report shows the failing order, the fault and the rates", () => {
    const page = render(true);
    expect(page).toContain("After 1, 2 the state is 2: 3 cannot come next (expected 2, got ");
    expect(page).toContain("<title>paused n1, 0.0 s to 0.0 s</title>");
    expect(page).toContain("Operations per second");
  });

  test("the report omits latency for periods without completions, and counts rejected operations as failed", () => {
    const history = join(directory, "outage.jsonl");
    const steps = [
      [0, "invoke", {}],
      [10, "ok", {}],
      [20, "invoke", {}],
      [30, "ok", { result: false }],
      [980, "invoke", {}],
      [1_000, "ok", {}],
    ] as const;
    const lines = steps.map(([ms, type, more]) =>
      JSON.stringify({ process: 0, type, f: "write", value: 1, ...more, time: ms * 1_000_000 }),
    );
    writeFileSync(history, lines.join("\n"));
    const record = readRecord(history, undefined);
    expect(record.counts).toEqual({ write: { ok: 2, fail: 1, info: 0 } });
    const { html } = drawCharts(record);
    const medians = html.match(/line median" points="[^"]*"/g) ?? [];
    expect(medians).toHaveLength(2);
    expect(medians.join()).not.toContain(",126.0");
  });

  test.each([
    [{ type: "ok", result: false }, false],
    [{ type: "info", note: "expected" }, false],
    [{ type: "info" }, true],
    [{ type: "fail" }, true],
  ])("the chart counts %j as an error: %s", (completion, isError) => {
    const history = join(directory, "errors.jsonl");
    const lines = [
      { type: "invoke", time: 0 },
      { ...completion, time: 1_000_000 },
    ].map((event) => JSON.stringify({ process: 0, f: "write", value: 1, ...event }));
    writeFileSync(history, lines.join("\n"));
    const { html } = drawCharts(readRecord(history, undefined));
    const reachesTop = (name: string) => new RegExp(`line ${name}" points="[^"]*,12\\.0`).test(html);
    expect([reachesTop("errors"), reachesTop("expected")]).toEqual([isError, !isError]);
  });

  test("the report works for a history without timestamps", () => {
    expect(render(false)).toContain("The history has no timestamps");
  });

  test("the report's script is valid JavaScript", () => {
    const script = /<script>([\s\S]*)<\/script>/.exec(render(true))?.[1] ?? "";
    expect(script).toContain("timeline");
    expect(() => new Script(script)).not.toThrow();
  });
});
