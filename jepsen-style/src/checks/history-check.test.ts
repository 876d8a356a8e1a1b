import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { readRecord } from "../reports/run-record.ts";
import { checkTexts } from "./history-check.ts";
import type { ModelChoice } from "./model-choice.ts";
import { textsOf } from "./reading.ts";
import type { CheckReport } from "./report.ts";

let directory = "";
beforeAll(() => {
  directory = mkdtempSync(join(tmpdir(), "quorate-check-"));
});
afterAll(() => rmSync(directory, { recursive: true }));

function file(lines: readonly (string | object)[]): string {
  const path = join(directory, "history");
  writeFileSync(
    path,
    lines.map((line) => (typeof line === "string" ? line : JSON.stringify(line))).join("\n"),
  );
  return path;
}

/** A transaction on object `key` that was invoked with `value` and returned `returned`. */
function txn(key: number, value: unknown, returned: unknown): object[] {
  const event = { process: 0, f: "txn", key };
  return [
    { ...event, type: "invoke", value },
    { ...event, type: "ok", value: returned },
  ];
}

const check = (model: ModelChoice, ...lines: (string | object)[]): CheckReport =>
  checkTexts(textsOf({ file: file(lines) }), { model });

test("registers and lists with the same name in different objects are independent", () => {
  const write = [["w", "x", 5]];
  const registers = [...txn(1, write, write), ...txn(2, [["r", "x", null]], [["r", "x", null]])];
  expect(check({ name: "multi-register" }, ...registers)).toMatchObject({ verdict: "ok", partitions: 2 });
  const append = [["append", "x", 1]];
  const lists = [...txn(1, append, append), ...txn(2, [["r", "x", null]], [["r", "x", []]])];
  expect(check({ name: "list-append" }, ...lists).verdict).toBe("ok");
  const missed = [...txn(1, append, append), ...txn(1, [["r", "x", null]], [["r", "x", []]])];
  expect(check({ name: "list-append" }, ...missed).verdict).toBe("illegal");
});

test("Knossos's register ignores reads of null, unless registers start as null", () => {
  const read = ["invoke", "ok"].map((type) => ({ process: 0, type, f: "read", value: null }));
  const write = ["invoke", "ok"].map((type) => ({ process: 0, type, f: "write", value: 3 }));
  const verdict = (model: ModelChoice): string => check(model, ...write, ...read).verdict;
  expect(verdict({ name: "cas-register", initial: 0 })).toBe("unknown");
  expect(verdict({ name: "register", initial: 0 })).toBe("illegal");
  expect(verdict({ name: "cas-register" })).toBe("illegal");
});

test("rejects a transaction without its read results, and an initial value for lists", () => {
  const read = [["r", "x", null]];
  expect(() => check({ name: "list-append" }, ...txn(1, read, undefined))).toThrow(
    /expected the result of txn/,
  );
  expect(() => check({ name: "list-append", initial: { x: [1] } }, ...txn(1, read, read))).toThrow(
    /--initial/,
  );
});

test("integers of any size are compared and displayed exactly", () => {
  const set = (read: string): string[] => [
    "{:process 0, :type :invoke, :f :add, :value 9007199254740993}",
    "{:process 0, :type :ok, :f :add, :value 9007199254740993}",
    "{:process 0, :type :invoke, :f :read, :value nil}",
    `{:process 0, :type :ok, :f :read, :value #{${read}}}`,
  ];
  expect(check({ name: "set" }, ...set("9007199254740993")).verdict).toBe("ok");
  expect(check({ name: "set" }, ...set("9007199254740995")).verdict).toBe("illegal");
  expect(readRecord(file(set("9007199254740993")), undefined).operations[0]?.value).toBe(
    '"9007199254740993"',
  );
});

test("the first fencing token may be 0, and the next one may not", () => {
  const acquire = { process: 0, type: "invoke", f: "acquire" };
  const acquired = { ...acquire, type: "ok", value: 0 };
  for (const model of [{ name: "lock" }, { name: "permits", initial: 2 }] as const) {
    expect(check(model, acquire, acquired).verdict).toBe("ok");
    expect(check(model, acquire, acquired, acquire, acquired).verdict).toBe("illegal");
  }
});

test("an illegal verdict is reported before the counterexample is minimised", () => {
  const read = { process: 0, type: "invoke", f: "read", value: null };
  const told: CheckReport[] = [];
  const request = {
    file: file([read, { ...read, type: "ok", value: 1 }]),
    model: { name: "register" },
  } as const;
  const report = checkTexts(textsOf(request), request, { refuted: (early) => told.push(early) });
  expect(told).toEqual([expect.objectContaining({ verdict: "illegal", operations: 1 })]);
  expect(told[0]?.explanation).toContain("cannot be ordered after that: read -> 1 (process 0, lines 1-2)");
  expect(report).toMatchObject({ verdict: "illegal", illegal: { operations: 1 } });
});
