import { expect, it } from "vitest";
import { FillWatch } from "./fill-watch.ts";

/** The seconds at which a store counts as filled, if it has `keysAt(second)` keys. */
function fillings(keysAt, historiesAt = (_) => [], backupSecond = -1) {
  const at = (second) => ({ keyCount: keysAt(second), continuedHistories: historiesAt(second) });
  const watch = new FillWatch(at(0));
  return Array.from({ length: 3_600 }, (_, second) => second).filter((second) => {
    if (second === backupSecond) watch.backingUp(at(second), 1_000 * second);
    const isFilled = watch.observe(at(second), 1_000 * second);
    if (isFilled) watch.backingUp(at(second), 1_000 * second);
    return isFilled;
  });
}

it("waits for the end of an import", () => {
  expect(fillings((second) => 1_000 * Math.min(second, 100))).toEqual([110]);
});

it("notices a restore that adds few keys", () => {
  const historiesAt = (second) => (second < 50 ? [] : ["a"]);
  expect(fillings(() => 1_000, historiesAt)).toEqual([60]);
});

it("counts slow growth once for each doubling, and keys that come and go only once", () => {
  expect(fillings((second) => 10 + Math.floor(second / 30))).toEqual([340, 1_000, 2_320]);
  expect(fillings((second) => (second % 60 < 30 ? 0 : 100))).toEqual([40]);
});

it("does not use up the kept backups for a queue that gets a batch every minute", () => {
  const batches = (seconds) => (second) => (second % 60 >= 30 && second % 60 < 30 + seconds ? 300 : 20);
  expect(fillings(batches(3))).toEqual([]);
  expect(fillings(batches(20))).toEqual([40]);
});

it("notices an import that refills the store, if a backup was made while it was emptied", () => {
  const fallingTo = (keys) => (second) => (second < 100 || second >= 200 ? 1_000 : keys);
  expect(fillings(fallingTo(20), undefined, 150)).toEqual([210]);
  expect(fillings(fallingTo(20), undefined, 50)).toEqual([]);
  expect(fillings(fallingTo(200), undefined, 150)).toEqual([]);
});

it("does not wait for applications that keep adding keys after a restore", () => {
  const keysAt = (second) => (second < 50 ? 0 : 10_000 + second);
  expect(fillings(keysAt, (second) => (second < 50 ? [] : ["a"]))).toEqual([60]);
});

it("waits two minutes at most for a store that keeps growing, and still notices when it stops", () => {
  expect(fillings((second) => (second < 50 ? 0 : 10_000 + second))).toEqual([170]);
  expect(fillings((second) => 1_000 * Math.min(second, 200))).toEqual([121, 210]);
});
