import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { after } from "./long-timer.ts";

const DAY_MS = 24 * 60 * 60 * 1_000;

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

it("fires once after a delay beyond setTimeout's maximum", () => {
  const called = vi.fn();
  after(60 * DAY_MS, called);
  vi.advanceTimersByTime(60 * DAY_MS - 1);
  expect(called).not.toHaveBeenCalled();
  vi.advanceTimersByTime(1);
  expect(called).toHaveBeenCalledOnce();
  expect(vi.getTimerCount()).toBe(0);
});

it("a cancelled or infinite long timer never fires and holds no timer", () => {
  const called = vi.fn();
  after(Number.POSITIVE_INFINITY, called);
  expect(vi.getTimerCount()).toBe(0);
  const timer = after(60 * DAY_MS, called);
  vi.advanceTimersByTime(40 * DAY_MS);
  timer.cancel();
  expect(vi.getTimerCount()).toBe(0);
  vi.advanceTimersByTime(60 * DAY_MS);
  expect(called).not.toHaveBeenCalled();
});
