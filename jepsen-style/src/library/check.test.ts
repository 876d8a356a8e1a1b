import { expect, it } from "vitest";
import { type CustomModel, check, InputError, Recorder, report } from "../index.js";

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
  await recorder.record({ f: "read" }, () => undefined);
  await recorder.record({ f: "read" }, () => 1);
  expect(check(recorder, "register").verdict).toBe(verdict);
});

it("takes the output of a cas as its result, and rejects one that is not a boolean", async () => {
  const recorder = new Recorder();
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
