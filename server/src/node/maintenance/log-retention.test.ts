import { expect, test } from "vitest";
import { cutIndex } from "./log-retention.ts";

/** Creates a log with entries 1 to `last`, of 100 bytes each. */
const logTo = (last: number) => ({
  startKeeping: (bytesMax: number) => Math.max(0, last - Math.floor(bytesMax / 100)),
});
const retention = { logEntriesKept: 100, logBytesKept: 1_000_000 };
const notHeld = Number.POSITIVE_INFINITY;

test("the log retains the configured number of entries before the durable index", () => {
  expect(cutIndex(logTo(1_000), { durableIndex: 950, heldIndex: notHeld }, retention)).toBe(850);
});

test("the log retains up to ten times as many entries during a snapshot transfer", () => {
  const many = { logEntriesKept: 50_000, logBytesKept: 100_000_000 };
  const durableIndex = 899_950;
  expect(cutIndex(logTo(900_000), { durableIndex, heldIndex: 500_000 }, many)).toBe(500_000);
  expect(cutIndex(logTo(900_000), { durableIndex, heldIndex: 300_000 }, many)).toBe(399_950);
});

test("a small log retention does not trim entries that a snapshot transfer needs", () => {
  const roomy = { ...retention, logBytesKept: 100_000_000 };
  expect(cutIndex(logTo(9_000), { durableIndex: 8_950, heldIndex: 300 }, roomy)).toBe(300);
  expect(cutIndex(logTo(900_000), { durableIndex: 899_950, heldIndex: 300 }, roomy)).toBe(699_950);
});

test("the log's byte limit also applies during a snapshot transfer", () => {
  const bytesKept = { ...retention, logBytesKept: 2_000 };
  expect(cutIndex(logTo(1_000), { durableIndex: 1_000, heldIndex: notHeld }, bytesKept)).toBe(980);
  expect(cutIndex(logTo(1_000), { durableIndex: 1_000, heldIndex: 300 }, bytesKept)).toBe(980);
});

test("entries that are not durable in the state stay in the log, regardless of size", () => {
  const nothing = { logEntriesKept: 100, logBytesKept: 0 };
  expect(cutIndex(logTo(1_000), { durableIndex: 950, heldIndex: notHeld }, nothing)).toBe(950);
});
