import { getEventListeners } from "node:events";
import { expect, it } from "vitest";
import { interruptible } from "./interruptible-generator.ts";

/** Yields 1, then waits for ever. */
async function* yieldOnceAndWait(
  signal: AbortSignal,
  ended: () => void,
): AsyncGenerator<number, void, undefined> {
  try {
    yield 1;
    await new Promise((_, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason));
    });
  } finally {
    ended();
  }
}

it("return() interrupts a waiting generator and runs its cleanup", async () => {
  let ended = 0;
  const numbers = interruptible((signal) =>
    yieldOnceAndWait(signal, () => {
      ended += 1;
    }),
  );
  expect(await numbers.next()).toEqual({ done: false, value: 1 });
  const waiting = numbers.next();
  expect(await numbers.return()).toEqual({ done: true, value: undefined });
  expect(ended).toBe(1);
  expect(await waiting).toEqual({ done: true, value: undefined });
  expect(await numbers.next()).toEqual({ done: true, value: undefined });
});

it("the generator throws the abort reason and unsubscribes from the signal", async () => {
  const { signal, abort } = abortable();
  const numbers = interruptible((stop) => yieldOnceAndWait(stop, () => undefined), signal);
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
  await numbers.next();
  const waiting = numbers.next();
  abort(new Error("enough"));
  await expect(waiting).rejects.toThrow("enough");
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
});

it("the generator unsubscribes from the caller's signal when the loop exits", async () => {
  const { signal } = abortable();
  for await (const _ of interruptible((stop) => yieldOnceAndWait(stop, () => undefined), signal)) break;
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
});

function abortable(): { signal: AbortSignal; abort: (reason: Error) => void } {
  const controller = new AbortController();
  return { signal: controller.signal, abort: (reason) => controller.abort(reason) };
}
