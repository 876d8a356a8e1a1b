import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { apiBounds } from "../bounds.ts";
import { HolderProgress } from "./holder-progress.ts";

beforeEach(() => void vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] }));
afterEach(() => void vi.useRealTimers());

it("serves many holders with one check, and makes none while nothing is due", async () => {
  const confirm = vi.fn(async () => undefined);
  const progress = new HolderProgress(confirm);
  const sendProgress = vi.fn();
  for (let tick = 0; tick < 3; tick++) {
    for (let i = 0; i < 10; i++) progress.send({ sendProgress }, 1);
    await vi.advanceTimersByTimeAsync(500);
  }
  await vi.advanceTimersByTimeAsync(60_000);
  expect([confirm.mock.calls.length, sendProgress.mock.calls.length]).toEqual([1, 30]);
});

it("sends a withheld notification right after an election, not an interval later", async () => {
  const confirm = vi.fn().mockRejectedValue(new Error("no quorum"));
  const sendProgress = vi.fn();
  new HolderProgress(confirm).send({ sendProgress }, 7);
  await vi.advanceTimersByTimeAsync(800);
  expect(sendProgress).not.toHaveBeenCalled();
  confirm.mockResolvedValue(undefined);
  await vi.advanceTimersByTimeAsync(apiBounds.holderProgressRetryMs);
  expect(sendProgress.mock.calls).toEqual([[7]]);
});

it("sends nothing while every check succeeds late", async () => {
  const sendProgress = vi.fn();
  new HolderProgress(() => new Promise((resolve) => setTimeout(resolve, 4_000))).send({ sendProgress }, 7);
  await vi.advanceTimersByTimeAsync(20_000);
  expect(sendProgress).not.toHaveBeenCalled();
});
