import { describe, expect, test } from "vitest";
import {
  type CustomModel,
  check,
  type HistoryEvent,
  type ModelChoice,
  type ModelName,
  type NondeterministicModel,
  report,
} from "../index.ts";

type Call = [f: string, input: unknown, output?: unknown];

const sequence = (...calls: Call[]): HistoryEvent[] =>
  calls.flatMap(([f, value, output]): HistoryEvent[] => [
    { process: 0, type: "invoke", f, value },
    { process: 0, type: "ok", f, output },
  ]);

const register: CustomModel = {
  init: () => null,
  readOnly: ["read"],
  step: (state, { f, input }) => (f === "read" ? { state, output: state } : { state: input }),
};

describe("a counterexample", () => {
  test("a long history that cannot be shrunk is shown around the operation that does not fit", () => {
    const writes = Array.from({ length: 100 }, (_, n): Call => ["write", n]);
    const history: HistoryEvent[] = [
      { process: 2, type: "invoke", f: "write", value: -1 },
      ...sequence(...writes),
      { process: 1, type: "invoke", f: "write", value: 100 },
      ...sequence(["read", null, 50]),
      { process: 1, type: "ok", f: "write" },
    ];
    const result = check(history, register);
    expect(result.explanation.split("\n")).toEqual([
      "illegal: the only key is not linearizable",
      "  5 of 103 operations surround the first that no order explains; time runs to the right:",
      "    after 97 earlier operations the state is 96",
      "    1. write 97    |-|                       process 0, lines 196-197",
      "    2. write 98        |-|                   process 0, lines 198-199",
      "    3. write 99            |-|               process 0, lines 200-201",
      "    4. write 100               |-----|       process 1, lines 202-205",
      "    5. read -> 50                |-|         process 0, lines 203-204",
      "  the longest valid order ends here:",
      "    after 1, 2, 3, 4 the state is 100: 5 cannot come next (expected 100, got 50)",
      "    operations with an unknown outcome (1 up to here) cannot explain it either",
      "  operations: 102 succeeded, 0 failed, 1 unknown",
    ]);
    expect(report(history, result)).toContain("After 97 earlier operations the state is 96.");
  });

  const long = "x".repeat(100);
  const transfer = { from: "a", to: "b", amount: 1 };
  test.each<[ModelName | ModelChoice | NondeterministicModel, Call[], string]>([
    ["register", [["cas", [1, 2], true]], "expected not equal, got swapped"],
    [
      "counter",
      [
        ["add", 2],
        ["read", null, 3],
      ],
      "expected 2, got 3",
    ],
    [
      "append",
      [
        ["put", `${long}a${long}`],
        ["append", "!"],
        ["get", null, `${long}a${long}`],
      ],
      '!", got "xxxxxxxxxx" at character 191',
    ],
    [
      "set",
      [
        ["add", 1],
        ["read", null, []],
      ],
      "expected that set, got one without {1}",
    ],
    [
      "queue",
      [
        ["enqueue", 1],
        ["enqueue", 2],
        ["dequeue", null, 2],
      ],
      "expected 1, got 2",
    ],
    [
      "mutex",
      [
        ["acquire", "a"],
        ["acquire", "b"],
      ],
      "expected refused, got acquired",
    ],
    [
      "lock",
      [
        ["acquire", null, 2],
        ["acquire", null, 1],
      ],
      "expected a token above 2, got 1",
    ],
    [{ name: "permits", initial: 1 }, [["write", 1, true]], "expected refused, got accepted"],
    [{ name: "semaphore", initial: 1 }, [["release", 1]], "expected refused, got released"],
    [
      { name: "bank", initial: { a: 1 } },
      [
        ["transfer", transfer],
        ["read", null, { a: 1 }],
      ],
      "expected 0, got 1 in account a",
    ],
    ["multi-register", [["txn", [["r", 0, null]], [["r", 0, 5]]]], "expected null, got 5 in register 0"],
    [
      register,
      [
        ["write", { long, list: [1, 2] }],
        ["read", null, { long, list: [1, 3] }],
      ],
      "expected [1,2], got [1,3] at .list",
    ],
    [
      { init: () => 0, step: () => ({ reason: "the account is closed" }) },
      [["pay", 1]],
      "(the account is closed)",
    ],
  ])("the model %o says what it expected", (model, calls, reason) => {
    expect(check(sequence(...calls), model).explanation).toContain(reason);
  });
});

describe("a model with several next states", () => {
  const expiring: NondeterministicModel = {
    init: () => null,
    step: (state, { f, input }) =>
      f === "set"
        ? { state: input }
        : [
            { state, output: state },
            { state: null, output: null },
          ],
  };
  const reads = (...outputs: unknown[]) =>
    check(sequence(["set", 1], ...outputs.map((output): Call => ["get", null, output])), expiring);

  test("a key may expire at any time, but does not come back", () => {
    expect([reads(1, 1), reads(1, null), reads(null, 1)].map(({ verdict }) => verdict)).toEqual([
      "ok",
      "ok",
      "illegal",
    ]);
    expect(reads(2).explanation).toContain("(expected 1 or null, got 2)");
  });

  test("a read-only function is not ordered early if that would rule out a state", () => {
    const coin: NondeterministicModel = {
      init: () => "heads",
      readOnly: ["look"],
      step: (state, { f }) => {
        if (f === "toss") return [{ state: "heads" }, { state: "tails" }];
        return f === "look" ? { state, output: state } : { state: "heads", output: state };
      },
    };
    const history: HistoryEvent[] = [
      ...sequence(["toss", null]),
      { process: 1, type: "invoke", f: "look" },
      ...sequence(["reset", null, "tails"]),
      { process: 1, type: "ok", f: "look", output: "heads" },
    ];
    expect(check(history, coin).verdict).toBe("ok");
  });
});
