import { expect, it } from "vitest";
import { parseTime } from "./point-in-time.ts";

const local = (day: number, hour: number, minute = 0): number =>
  new Date(2030, 0, day, hour, minute).getTime();
const NOW_MS = local(15, 15);

it.each([
  ["14:00", local(15, 14)],
  ["16:30", local(14, 16, 30)],
  ["2030-01-02", local(2, 0)],
  ["2030-01-02 03:04", local(2, 3, 4)],
  ["2030-01-02T03:04:05Z", Date.UTC(2030, 0, 2, 3, 4, 5)],
  ["15m", NOW_MS - 900_000],
  ["1h ago", NOW_MS - 3_600_000],
])("parses the time %s", (text, ms) => expect(parseTime(text, NOW_MS)).toBe(ms));

it.each(["", "42", "25:00", "2030-02-30", "2030-13-01", "yesterday"])("rejects the invalid time %j", (text) =>
  expect(parseTime(text, NOW_MS)).toBeUndefined(),
);
