import { expect, it, onTestFinished, vi } from "vitest";

it("fires every fake timer in order after one is refreshed", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const fired = [];
  const timers = [];
  for (let each = 0; each < 8; each++) {
    timers.push(setTimeout(() => fired.push(each), 100));
    vi.advanceTimersByTime(1);
  }
  timers[0].refresh();
  vi.advanceTimersByTime(100);
  expect(fired).toEqual([1, 2, 3, 4, 5, 6, 7, 0]);
});
