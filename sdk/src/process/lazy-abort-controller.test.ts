import { expect, it } from "vitest";
import { lazyAbortController } from "./lazy-abort-controller.ts";

it("a lazily checked signal is up to date through every accessor before any timer fires", () => {
  const reason = new Error("lost");
  const asks: ((signal: AbortSignal) => void)[] = [
    (signal) => expect(signal.aborted).toBe(true),
    (signal) => expect(signal.reason).toBe(reason),
    (signal) => expect(() => signal.throwIfAborted()).toThrow(reason),
  ];
  for (const ask of asks) {
    let isLost = false;
    const controller = lazyAbortController(() => {
      if (isLost) controller.abort(reason);
    });
    const { signal } = controller;
    let told = 0;
    signal.addEventListener("abort", () => {
      told += 1;
    });
    signal.throwIfAborted();
    expect([signal.aborted, signal.reason]).toEqual([false, undefined]);
    isLost = true;
    ask(signal);
    expect(told).toBe(1);
  }
});

it("a lazily checked signal works wherever an AbortSignal is accepted", async () => {
  const controller = lazyAbortController(() => undefined);
  const waits = new Promise((resolve) =>
    AbortSignal.any([controller.signal]).addEventListener("abort", resolve),
  );
  const response = fetch("data:,a", { signal: controller.signal });
  expect(await (await response).text()).toBe("a");
  controller.abort();
  await waits;
  await expect(fetch("data:,a", { signal: controller.signal })).rejects.toMatchObject({ name: "AbortError" });
});
