import { expect, it } from "vitest";
import { parseDuration, parseSize } from "./units.ts";

it.each([
  ["500ms", 500],
  ["0s", 0],
  ["10min", 600_000],
  ["10m", 600_000],
  ["30 sec", 30_000],
  ["1m30s", 90_000],
  [" 1h 30m ", 5_400_000],
  ["1.5s", 1_500],
  ["1,5s", 1_500],
  ["7d", 604_800_000],
])("parses the duration %j", (text, ms) => expect(parseDuration(text)).toBe(ms));

it.each(["", "5", "1m30", "-1s", "s", "1w", "1s later"])("rejects the duration %j", (text) =>
  expect(parseDuration(text)).toBeUndefined(),
);

it.each([
  ["16MiB", 16_777_216],
  [" 1Gi ", 1_073_741_824],
  ["1.5 kB", 1_500],
  ["2tb", 2e12],
])("parses the size %j", (text, bytes) => expect(parseSize(text)).toBe(bytes));

it.each(["", "100", "16M", "1,5GB", "-1KiB"])("rejects the size %j", (text) =>
  expect(parseSize(text)).toBeUndefined(),
);
