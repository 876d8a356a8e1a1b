import { describe, expect, test } from "vitest";
import { checkLinearizability } from "../checkers/linearizability.ts";
import { type ObjectModelName, withModel } from "../checks/model-choice.ts";
import { readHistory } from "./operations.ts";

/**
 * Checks a sequential history. Each operation is given as its function, argument, return value and optional
 * result.
 */
function verdict(
  model: { readonly name: ObjectModelName; readonly initial?: unknown },
  ...calls: [f: string, argument: unknown, returned: unknown, result?: boolean | undefined][]
) {
  const events = calls.flatMap(([f, argument, returned, result]) => [
    { process: 0, type: "invoke", f, value: argument },
    { process: 0, type: "ok", f, value: returned, result },
  ]);
  const text = events.map((event) => JSON.stringify(event)).join("\n");
  return withModel(
    model,
    (kind, decode) => checkLinearizability(kind, readHistory(text, decode).operations).kind,
  );
}

describe("each model reads its calls from a history", () => {
  test("decodes counter calls from a history", () => {
    const added: [string, unknown, unknown] = ["add", 2, 2];
    expect(verdict({ name: "counter" }, added, added, ["read", null, 4])).toBe("ok");
    expect(verdict({ name: "counter", initial: 1 }, added, ["read", null, 2])).toBe("illegal");
  });

  test("decodes set calls from a history", () => {
    const changes: [string, unknown, unknown][] = [
      ["add", 1, 1],
      ["add", "1", null],
      ["remove", 1, 1],
    ];
    expect(verdict({ name: "set" }, ...changes, ["read", null, ["1"]])).toBe("ok");
    expect(verdict({ name: "set" }, ...changes, ["read", null, [1]])).toBe("illegal");
  });

  test("decodes queue calls from a history", () => {
    const put: [string, unknown, unknown][] = [
      ["enqueue", 1, 1],
      ["enqueue", 2, 2],
    ];
    const took = (value: unknown): [string, unknown, unknown] => ["dequeue", null, value];
    expect(verdict({ name: "queue" }, ...put, took(1), took(2), took(null))).toBe("ok");
    expect(verdict({ name: "queue" }, ...put, took(2))).toBe("illegal");
    expect(() => verdict({ name: "queue" }, ["enqueue", null, null])).toThrow(/other than null/);
  });

  test("decodes mutex calls from a history", () => {
    expect(
      verdict({ name: "mutex" }, ["acquire", "a", "a"], ["release", "a", null], ["acquire", "b", null]),
    ).toBe("ok");
    expect(verdict({ name: "mutex" }, ["acquire", null, null], ["acquire", null, null])).toBe("illegal");
    expect(verdict({ name: "mutex" }, ["acquire", "a", null], ["release", "b", null])).toBe("illegal");
  });

  test("decodes semaphore calls from a history", () => {
    const three = { name: "semaphore", initial: 3 } as const;
    expect(verdict(three, ["acquire", 2, 2], ["acquire", null, null], ["release", 3, 3])).toBe("ok");
    expect(verdict(three, ["acquire", 2, 2], ["acquire", 2, 2])).toBe("illegal");
  });

  test("decodes bank calls from a history", () => {
    const bank = { name: "bank", initial: { a: 10 } } as const;
    const transfer = (
      amount: number,
      result?: boolean,
    ): [string, unknown, unknown, (boolean | undefined)?] => [
      ...(["transfer", { from: "a", to: "b", amount }, null] as const),
      result,
    ];
    expect(verdict(bank, transfer(4), ["read", null, { b: 4, a: 6 }], transfer(7, false))).toBe("ok");
    expect(verdict(bank, transfer(4), ["read", null, { a: 10, b: 4 }])).toBe("illegal");
    expect(verdict(bank, transfer(11))).toBe("illegal");
  });

  test("decodes multi-register transactions from a history", () => {
    const both = [
      ["w", "x", 1],
      ["w", "y", 1],
    ];
    const seen = (x: number | null, y: number | null): [string, unknown, unknown] => [
      "txn",
      [
        ["r", "x", null],
        ["r", "y", null],
      ],
      [
        ["r", "x", x],
        ["r", "y", y],
      ],
    ];
    expect(verdict({ name: "multi-register" }, seen(null, null), ["txn", both, both], seen(1, 1))).toBe("ok");
    expect(verdict({ name: "multi-register" }, ["txn", both, both], seen(1, null))).toBe("illegal");
  });

  test("a value that a double cannot hold is refused, not rounded", () => {
    const text =
      '{"process":0,"type":"invoke","f":"write","value":9007199254740993}\n{"process":0,"type":"ok","f":"write"}';
    expect(() => withModel({ name: "register" }, (_, decode) => readHistory(text, decode))).toThrow(
      /^line 2: expected whole numbers up to 2\^53/,
    );
  });

  test("an initial value that the model cannot take is refused", () => {
    expect(() => verdict({ name: "semaphore" }, ["acquire", 1, 1])).toThrow(
      /--initial: expected the number of permits/,
    );
    expect(() => verdict({ name: "bank", initial: 3 }, ["read", null, {}])).toThrow(
      /--initial: expected the initial balances/,
    );
    expect(() => verdict({ name: "queue", initial: [1] }, ["enqueue", 1, 1])).toThrow(
      /--initial: the initial state of a queue cannot be set/,
    );
  });
});
