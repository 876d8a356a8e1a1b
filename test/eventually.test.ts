import { expect, it } from "vitest";
import { eventually, eventuallyPasses, withGrowingTimeout } from "./eventually.ts";

it("resolves with the first truthy value", async () => {
  const values = [undefined, false, 0, "ready"];
  expect(await eventually(async () => values.shift())).toBe("ready");
});

it("fails with an assertion that names the condition", async () => {
  await expect(eventually(() => false, "a leader", 0)).rejects.toMatchObject({
    name: "AssertionError",
    message: "waited 0 ms in vain for a leader",
  });
});

it("polls once more if the process was paused for longer than the timeout", async () => {
  let isDone = false;
  setTimeout(() => (isDone = true), 0);
  const holds = () => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, isDone ? 0 : 1_100);
    return isDone;
  };
  expect(await eventually(holds, "the timer", 1_000)).toBe(true);
});

it("ends at once if the condition throws", async () => {
  await expect(eventually(() => Promise.reject(new Error("crashed")))).rejects.toThrow("crashed");
});

it.each([
  ["synchronous", (count) => expect(count).toBe(3)],
  ["asynchronous", async (count) => expect(count).toBe(3)],
  ["promise", (count) => expect(Promise.resolve(count)).resolves.toBe(3)],
])("repeats a %s assertion until it passes", async (_, assertion) => {
  let count = 0;
  await eventuallyPasses(() => assertion(++count));
  expect(count).toBe(3);
});

it("withGrowingTimeout doubles the timeout until the assertions pass, and otherwise reports the last error", async () => {
  const tried = [];
  await withGrowingTimeout(async (ms) => expect(tried.push(ms)).toBe(3));
  expect(tried).toEqual([500, 1_000, 2_000]);
  await expect(withGrowingTimeout((ms) => Promise.reject(new Error(`at ${ms}`)))).rejects.toThrow("at 16000");
});

it("withGrowingTimeout does not repeat a call that succeeded although it must be rejected", async () => {
  const calls = [() => Promise.resolve("admitted"), () => Promise.reject(new Error("refused"))];
  const assertions = () => expect(calls.shift()()).rejects.toThrow("refused");
  await expect(withGrowingTimeout(assertions)).rejects.toThrow("admitted");
});
