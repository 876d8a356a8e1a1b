import { describe, expect, test } from "vitest";
import { type CustomModel, check, type HistoryEvent, type ModelChoice, type ModelName } from "../index.ts";
import { checkTexts } from "./history-check.ts";

/** Sequential calls, each with its function, its argument and the fields of its completion. */
function calls(...all: [f: string, value: unknown, completion?: object][]): HistoryEvent[] {
  return all.flatMap(([f, value, completion], process): HistoryEvent[] => [
    { process, type: "invoke", f, value },
    { process, type: "ok", f, ...completion },
  ]);
}
const threw = { type: "info", error: "TypeError: gett is not a function" };
const counter: CustomModel<number, number> = {
  init: () => 0,
  step: (sum, { f, input }) => (f === "add" ? { state: sum + input } : { state: sum, output: sum }),
};

describe("the evidence for ok", () => {
  test.each([
    ["register", "write", "read"],
    ["append", "put", "get"],
    ["set", "add", "read"],
    ["counter", "add", "read"],
    ["queue", "enqueue", "dequeue"],
    [counter, "add", "get"],
  ] as const)("a history of %o is unknown if every read threw", (model, write, read) => {
    const result = check(calls([write, model === "append" ? "1" : 1], [read, null, threw]), model);
    expect(result.verdict).toBe("unknown");
    expect(result.explanation.split("\n")).toEqual([
      "unknown: no operation that observes the state succeeded, so the history proves nothing",
      "  operations: 1 succeeded, 0 failed, 1 unknown",
      `  ${read} never succeeded (1 unknown); first error, on line 4: TypeError: gett is not a function`,
    ]);
  });

  test.each([
    [null, "unknown"],
    [7, "illegal"],
  ])("after a read of %o, the verdict %s names the functions that never succeeded", (output, verdict) => {
    const history = calls(
      ["write", 1, { type: "fail" }],
      ["cas", [1, 2], { output: false }],
      ["read", null, { output }],
    );
    const result = check(history, "register");
    expect(result).toMatchObject({ verdict, outcomes: { succeeded: 2, refused: 1, failed: 1, unknown: 0 } });
    expect(result.explanation).toContain(
      "  operations: 2 succeeded (1 of them returned false), 1 failed, 0 unknown\n" +
        "  write never succeeded (1 failed)\n  cas never succeeded (1 returned false)",
    );
  });

  test.each<[ModelName | ModelChoice, string, unknown, string, unknown, unknown]>([
    ["register", "write", 1, "read", null, null],
    ["append", "put", "1", "get", null, ""],
    ["set", "add", 1, "read", null, []],
    ["counter", "add", 1, "read", null, 0],
    ["queue", "enqueue", 1, "dequeue", null, null],
    ["multi-register", "txn", [["w", "x", 1]], "txn", [["r", "x", null]], [["r", "x", null]]],
    ["list-append", "txn", [["append", "x", 1]], "txn", [["r", "x", null]], [["r", "x", []]]],
    [
      { name: "bank", initial: { a: 1 } },
      "transfer",
      { from: "a", to: "b", amount: 1 },
      "read",
      null,
      { a: 1 },
    ],
  ])("a history of %o is unknown if no %s succeeded", (model, write, written, read, input, output) => {
    const observation: Parameters<typeof calls>[0] = [read, input, { output }];
    expect(check(calls(observation), model).verdict).toBe("ok");
    for (const ending of [threw, { type: "fail" }]) {
      expect(check(calls([write, written, ending], observation), model).explanation).toMatch(
        /^unknown: no operation that changes the state succeeded/,
      );
    }
  });

  test("a custom model needs a success of every function, even if its writes return an output", () => {
    const store: CustomModel = {
      init: () => null,
      step: (state, { f, input }) =>
        f === "set" ? { state: input, output: "OK" } : { state, output: state },
    };
    const verdictOf = (set: object, get: object) =>
      check(calls(["set", 1, set], ["get", null, get]), store).verdict;
    expect(verdictOf({ output: "OK" }, { output: 1 })).toBe("ok");
    expect(verdictOf({ output: "OK" }, threw)).toBe("unknown");
    expect(verdictOf(threw, { output: null })).toBe("unknown");
    expect(verdictOf(threw, { output: 2 })).toBe("illegal");
  });

  test("ok names the keys that nothing observed", () => {
    const lines = [
      ...["a", "b", "c"].map((key) => ({ f: "write", key, input: 1, call: 1, return: 2 })),
      { f: "read", key: "/a", output: null, call: 3, return: 4 },
      { f: "read", key: "b", call: 3 },
      { f: "read", key: "c", output: 1, call: 3, return: 4 },
    ].map((record) => JSON.stringify(record));
    expect(checkTexts([{ lines }], { model: { name: "register" } })).toMatchObject({
      verdict: "ok",
      explanation: expect.stringMatching(/^hint: nothing observed 2 keys, such as key "[ab]"/m),
    });
  });

  test("ok has no hint if every key was observed", () => {
    const { explanation } = check(calls(["write", 1], ["read", null, { output: 1 }]), "register");
    expect(explanation).not.toContain("hint");
  });

  test("reads of null that cas-register ignores are counted, and are no evidence", () => {
    const history = calls(["write", 1], ["read", null, { output: null }]);
    expect(check(history, { name: "cas-register", initial: 0 })).toMatchObject({
      verdict: "unknown",
      notes: [expect.stringMatching(/^reads of null.*: 1, first on line 4$/)],
    });
  });
});

describe("the output of a conditional operation", () => {
  test.each<[ModelName | ModelChoice, string, unknown, unknown[]]>([
    ["mutex", "acquire", "a", [true, null]],
    ["mutex", "acquire", "a", [null, "OK"]],
    ["mutex", "release", "a", [0]],
    [{ name: "semaphore", initial: 1 }, "acquire", 1, [1, 0]],
    ["register", "cas", [1, 2], [null]],
    ["lock", "write", 1, ["OK"]],
    [{ name: "bank", initial: { a: 1 } }, "transfer", { from: "a", to: "b", amount: 1 }, [true, null]],
  ])("%o rejects %s of %o with the outputs %o", (model, f, value, outputs) => {
    const history = calls(...outputs.map((output): [string, unknown, object] => [f, value, { output }]));
    expect(() => check(history, model)).toThrow(`expected the output of ${f} as true or false`);
  });

  test.each([null, { handle: 1 }])(
    "an acquire that always returns %o succeeded, and a note says so",
    (output) => {
      const acquire: [string, unknown, object] = ["acquire", null, { output }];
      expect(check(calls(acquire, ["release", null], acquire), "mutex")).toMatchObject({
        verdict: "ok",
        notes: [expect.stringMatching(/taken as successful: 2/)],
      });
      expect(check(calls(acquire, acquire), "mutex").explanation).toMatch(
        /^hint: .*record a refusal as false$/m,
      );
    },
  );
});

describe("a lock", () => {
  const acquire = (output: number): [string, unknown, object] => ["acquire", null, { output }];

  test("may pass to the next owner without a release, unless the old owner confirms its lease", () => {
    expect(check(calls(acquire(1), acquire(2)), "lock").verdict).toBe("ok");
    expect(check(calls(acquire(1), acquire(2), ["confirm", 1]), "lock").verdict).toBe("illegal");
  });

  test("is not held under a token whose release returned false, but is after a release that failed", () => {
    const verdictAfter = (release: object) =>
      check(calls(acquire(1), ["release", 1, release], ["write", 1]), "lock").verdict;
    expect([{ output: false }, { type: "fail" }].map(verdictAfter)).toEqual(["illegal", "ok"]);
  });
});

describe("the fields of a history", () => {
  const records = (...rows: object[]) =>
    checkTexts([{ lines: rows.map((row) => JSON.stringify(row)) }], { model: { name: "register" } });

  test("output is the result if value repeats the argument", () => {
    const read = (output: number) => calls(["write", 1], ["read", null, { value: null, output }]);
    expect([1, 2].map((output) => check(read(output), "register").verdict)).toEqual(["ok", "illegal"]);
    expect(
      check(calls(["write", 3], ["cas", [1, 2], { value: [1, 2], output: false }]), "register").verdict,
    ).toBe("ok");
  });

  test("output needs no key of its own beside an independent value", () => {
    const history = calls(["write", ["k", 1]], ["read", ["k", null], { value: ["k", null], output: 1 }]);
    const texts = [{ lines: history.map((event) => JSON.stringify(event)) }];
    expect(checkTexts(texts, { model: { name: "register" }, independent: true }).verdict).toBe("ok");
  });

  test.each<[ModelName, HistoryEvent[], string]>([
    ["register", calls(["read", null, { value: 1, output: 2 }]), 'expected "value" to repeat'],
    ["register", calls(["cas", [1, 2], { result: true, output: false }]), "to agree"],
    ["set", calls(["add", undefined]), "expected the element to add"],
    ["multi-register", calls(["txn", [["r", "x"]], { value: [["r", "x"]] }]), "register, value]"],
    ["list-append", calls(["txn", [["r", "x"]], { value: [["r", "x"]] }]), "key, list]"],
  ])("%s rejects a missing or contradictory value: %j", (model, history, message) => {
    expect(() => check(history, model)).toThrow(message);
  });

  test.each<[ModelName, HistoryEvent[], string]>([
    ["register", calls(["write", 1, { status: "timeout" }]), 'fields that were ignored ("status")'],
    ["register", calls(["write", 1, { error: "timeout" }]), 'fields that were ignored ("error")'],
    ["register", calls(["write", 1, { output: "OK" }]), "outputs of functions that return nothing"],
    ["register", calls(["write", 1, { output: false }]), "a false output"],
    ["register", calls(["read", "k", { output: null }]), "arguments of functions that take none"],
    ["register", calls(["read", null, { type: "info", output: 1 }]), "unknown outcome, and were ignored"],
    ["counter", calls(["read", null, { output: null }]), "taken as 0"],
    ["list-append", calls(["txn", [["append", "x", 1]], { value: [] }]), "other steps"],
  ])("%s notes a value that it does not use as it is: %j", (model, history, note) => {
    expect(check(history, model).notes).toEqual([expect.stringContaining(note)]);
  });

  test("a record with an output needs a return time", () => {
    expect(() => records({ f: "read", output: 7, call: 3, returned: 4 })).toThrow(
      'line 1: expected "return"',
    );
  });

  test("an error about a record names the field that records use", () => {
    expect(() => records({ f: "read", ouput: 7, call: 3, return: 4 })).toThrow('or "output"');
    expect(() => records({ f: "write", inptu: 7, call: 3, return: 4 })).toThrow('or "input"');
  });

  test("an error about a number beyond 2^53 says that it was rounded, and what to do", () => {
    expect(() => records({ f: "write", input: 2 ** 53, call: 3, return: 4 })).toThrow(
      "found about 9007199254740992; write it as a string",
    );
  });

  test("a counterexample gives one line for each record", () => {
    expect(records({ f: "read", output: 7, call: 3, return: 4 }).explanation).toMatch(/process 0, line 1$/m);
  });

  test.each([[[]], [["[]"]], [["[ ]"]]])("the lines %j are reported as an empty history", (lines) => {
    expect(() => checkTexts([{ lines }], { model: { name: "register" } })).toThrow(
      "line 1: expected a history, found no operation",
    );
  });

  test("an illegal verdict names the fields that were ignored", () => {
    const write = { f: "write", path: "a", input: 1, call: 1, return: 2 };
    const { explanation } = records(write, { f: "read", path: "b", output: null, call: 3, return: 4 });
    expect(explanation).toContain('hint: if an ignored field ("path")');
  });
});

test("a value that is read as another type gets a hint about types", () => {
  const { explanation } = check(calls(["write", 1], ["read", null, { output: "1" }]), "register");
  expect(explanation.match(/^hint: .*/gm)).toEqual([expect.stringContaining("differ only in their type")]);
});

test("transactions of two steps get no hint about --independent", () => {
  const steps = ["x", "y"].map((register) => ["r", register, 1]);
  expect(check(calls(["txn", steps, { value: steps }]), "multi-register").explanation).not.toContain(
    "--independent",
  );
});
