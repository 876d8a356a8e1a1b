import { expect, it, vi } from "vitest";
import { type CustomModel, check, checkFile, InputError, Recorder, report } from "../index.ts";

const stack: CustomModel<unknown[]> = {
  init: () => [],
  step: (state, { f, input }) => ({ output: f === "push" ? state.push(input) : state.pop(), state }),
};

async function pushTwiceAndPop(popped: string): Promise<Recorder> {
  const recorder = new Recorder();
  await Promise.all([
    recorder.record({ f: "push", input: "a" }, () => 2),
    recorder.record({ f: "push", input: "b" }, () => 1),
  ]);
  recorder.fault("start-partition", "<n1>");
  await recorder.record({ f: "pop" }, () => popped);
  return recorder;
}

it("checks recorded calls against a custom model that modifies its state", async () => {
  expect(check(await pushTwiceAndPop("a"), stack).verdict).toBe("ok");
  expect(check(await pushTwiceAndPop("b"), stack).explanation).toContain('the state is ["b","a"]');
});

it("the report shows the faults recorded in a history, with HTML escaped", async () => {
  const recorder = await pushTwiceAndPop("b");
  const page = report(recorder, check(recorder, stack));
  expect(page).toMatch(/class="strike"[^>]*><title>start-partition/);
  expect(page).not.toContain("<n1>");
  // Linearization points are labelled with the operation's row number, not its position in the order.
  expect([...page.matchAll(/class="moment"[^>]*>(\d)/g)].map(([, number]) => number)).toEqual(["2", "1"]);
});

it.each([
  ["timed out", () => new Promise(() => undefined), "ok"],
  ["threw", () => Promise.reject(new Error("reset")), "ok"],
  ["definitely failed", () => Promise.reject(new RangeError("rejected")), "illegal"],
])("checks a read of the value of a write that %s", async (_, write, verdict) => {
  const recorder = new Recorder({ timeoutMs: 5, isFailure: (error) => error instanceof RangeError });
  await expect(recorder.record({ f: "write", input: 1 }, write)).rejects.toThrow();
  await recorder.record({ f: "write", input: null }, () => undefined);
  await recorder.record({ f: "read" }, () => undefined);
  await recorder.record({ f: "read" }, () => 1);
  expect(check(recorder, "register").verdict).toBe(verdict);
});

it("takes the output of a cas as its result, and rejects one that is not a boolean", async () => {
  const recorder = new Recorder();
  await recorder.record({ f: "write", input: 3 }, () => undefined);
  await recorder.record({ f: "cas", input: [1, 2] }, () => false);
  expect(check(recorder, "register").verdict).toBe("ok");
  await recorder.record({ f: "cas", input: [1, 2] }, () => ({ succeeded: false }));
  expect(() => check(recorder, "register")).toThrow(InputError);
});

it("rejects a model whose read-only function changes the state", async () => {
  const recorder = await pushTwiceAndPop("a");
  expect(() => check(recorder, { ...stack, readOnly: ["pop"] })).toThrow("pop is listed in readOnly");
});

it.each([
  [new Set([1, 2]), new Set([2, 1]), "ok"],
  [{ members: new Set([1, 2]) }, { members: [2, 1] }, "ok"],
  [new Map(Object.entries({ a: 1, b: 2 })), new Map(Object.entries({ b: 2, a: 1 })), "ok"],
  [new Set([1, 2]), [1, 1], "illegal"],
  [new Set([1, 2]), [2, 1, 1], "illegal"],
  [[1, 2], [2, 1], "illegal"],
  [{ a: null }, { b: null }, "illegal"],
])("compares a model's output %o with the recorded %o: %s", async (output, recorded, verdict) => {
  const recorder = new Recorder();
  await recorder.record({ f: "read" }, () => recorded);
  expect(check(recorder, { init: () => 0, step: (state) => ({ state, output }) }).verdict).toBe(verdict);
});

it("rejects a model that misnames its output, but accepts one without an output", async () => {
  const recorder = await pushTwiceAndPop("b");
  expect(() => check(recorder, { init: () => 0, step: (state) => ({ state, result: 7 }) })).toThrow(
    "expected { state, output }",
  );
  expect(check(recorder, { init: () => 0, step: (state) => ({ state }) }).verdict).toBe("ok");
});

it.each<[string, (recorder: Recorder) => unknown]>([
  [
    "record: expected { f, key, input }",
    (recorder) => recorder.record({ f: "write", value: 1 } as never, () => 1),
  ],
  ["record: expected a function", (recorder) => recorder.record({ f: "read" }, Promise.resolve() as never)],
  ["history: expected a Recorder", () => check("history.jsonl" as never, stack)],
  ["timeLimitMs: expected a number", (recorder) => check(recorder, stack, { timeLimitMs: "5s" as never })],
  ["report: expected the result", (recorder) => report(recorder, undefined as never)],
  ["checkFile: expected { file", () => checkFile("history.jsonl" as never)],
])("rejects a wrong argument with `%s`, and records nothing", async (message, call) => {
  const recorder = new Recorder();
  await expect(async () => call(recorder)).rejects.toThrow(message);
  expect(recorder.lines).toEqual([]);
});

it.each([
  [Number.NaN, "ok"],
  [Number.POSITIVE_INFINITY, "illegal"],
  [null, "illegal"],
])("a recorded read of %s after a write of NaN is %s", async (read, verdict) => {
  const recorder = new Recorder();
  await recorder.record({ f: "write", input: Number.NaN }, () => undefined);
  await recorder.record({ f: "read" }, () => read);
  expect(check(recorder, "register").verdict).toBe(verdict);
});

it("a long check reports its progress, and an undecided one what would make it decidable", () => {
  const events = (["invoke", "ok"] as const).flatMap((type) =>
    Array.from({ length: 40 }, (_, process) => ({ process, type, f: "push", value: process })),
  );
  const pop = (["invoke", "ok"] as const).map((type) => ({ process: 0, type, f: "pop", value: -1 }));
  const bag: CustomModel<unknown[]> = {
    init: () => [],
    step: (state, { f, input }) => (f === "push" ? { state: [...state, input] } : undefined),
  };
  // The clock stands still until the first report.
  const now = vi.spyOn(performance, "now").mockReturnValue(0);
  const progress = vi.fn(() => void now.mockReturnValue(Number.MAX_SAFE_INTEGER));
  const { explanation } = check([...events, ...pop], bag, { progress });
  const search = { partition: "the only key", explained: 40, completed: 41 };
  expect(progress.mock.calls).toEqual([[{ lines: 82, decided: 0, partitions: 1, search }]]);
  expect(explanation).toContain("a valid order explains 40 of 41 completed operations; up to 40 run at once");
  expect(explanation).toContain("hint: use at most 5 clients for each key");
});

it("reports a violation although the model fails on another key", () => {
  const events = ["a", "b"].flatMap((key) => [
    { process: 0, type: "invoke", f: "read", key, value: key },
    { process: 0, type: "ok", f: "read", key, value: 1 },
  ]);
  const step = (state, { input }) => ({ state, output: input === "a" ? 0 : state[0].id });
  expect(check(events, { init: () => [], step })).toMatchObject({ verdict: "illegal" });
});
