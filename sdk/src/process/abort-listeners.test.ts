import { getEventListeners } from "node:events";
import { expect, it } from "vitest";
import { promotedShare } from "../../test-support/promoted-share.ts";
import { onAbort } from "./abort-listeners.ts";

it("notifies all subscribers through one abort listener, which is removed with the last subscriber", () => {
  const controller = new AbortController();
  const { signal } = controller;
  const told: number[] = [];
  const forgets = Array.from({ length: 20 }, (_, i) => onAbort(signal, () => told.push(i)));
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  for (const forget of forgets.slice(2)) forget();
  forgets[5]?.();
  expect(getEventListeners(signal, "abort")).toHaveLength(1);
  for (const forget of forgets.slice(0, 2)) forget();
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
  const listener = (): number => told.push(100);
  const forget = onAbort(signal, listener);
  onAbort(signal, listener);
  forget();
  controller.abort();
  expect(told).toEqual([100]);
  expect(getEventListeners(signal, "abort")).toHaveLength(0);
});

it("skips an abort listener that an earlier listener unsubscribed", () => {
  const controller = new AbortController();
  const told: string[] = [];
  onAbort(controller.signal, () => {
    told.push("first");
    forget();
  });
  const forget = onAbort(controller.signal, () => told.push("second"));
  controller.abort();
  expect(told).toEqual(["first"]);
});

it("keeps the removed listeners of a long-lived signal out of the old generation", () => {
  const { signal } = new AbortController();
  onAbort(signal, () => undefined);
  expect(promotedShare((payload) => onAbort(signal, () => payload))).toBeLessThan(0.25);
});
