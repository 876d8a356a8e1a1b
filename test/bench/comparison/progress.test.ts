import { expect, it, onTestFinished, vi } from "vitest";
import { Progress } from "./progress.ts";

it("gives each step its share of the remaining time, based on the pace so far", () => {
  vi.useFakeTimers();
  const written = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => {
    vi.useRealTimers();
    written.mockRestore();
  });
  const progress = new Progress(
    [100, 100, 100].map((seconds, i) => ({ name: `step ${i}`, seconds })),
    400,
  );
  expect(progress.next()).toBe(1);
  vi.advanceTimersByTime(200_000);
  // Twice as slow as expected: 400 s are needed, and 200 left.
  expect(progress.next()).toBe(0.5);
  vi.advanceTimersByTime(300_000);
  expect(progress.next()).toBe(0);
  expect(written.mock.calls[1]?.[0]).toContain("2/3 step 1; 3:20 gone, about 3:20 left");
});
