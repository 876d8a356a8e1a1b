import { describe, expect, it } from "vitest";
import { CronSchedule } from "./cron-schedule.ts";

// In Berlin, the clocks change at 01:00 UTC: from 02:00 to 03:00 in spring, and from 03:00 to 02:00 in autumn.
const days = { spring: "2036-03-30", autumn: "2036-10-26" };
const MINUTE_MS = 60_000;

describe.each([
  ["30 2 * * *", "spring", ["01:00"]],
  ["30 2 * * *", "autumn", ["00:30"]],
  ["30 2,14 * * *", "spring", ["01:00"]],
  ["30 2,14 * * *", "autumn", ["00:30"]],
  ["30 1-3 * * *", "spring", ["00:30", "01:00", "01:30"]],
  ["30 1-3 * * *", "autumn", ["00:30", "02:30"]],
  ["0 2,3 * * *", "spring", ["01:00"]],
  ["15,45 2 * * *", "spring", ["01:00"]],
  ["15,45 2 * * *", "autumn", ["00:15", "00:45"]],
  ["30 * * * *", "spring", ["00:30", "01:30", "02:30"]],
  ["30 * * * *", "autumn", ["00:30", "01:30", "02:30"]],
  ["30 */2 * * *", "spring", ["02:30"]],
  ["30 */2 * * *", "autumn", ["00:30", "01:30"]],
])("%s when the clocks change in %s", (pattern, season, times) => {
  const schedule = new CronSchedule(pattern, "Europe/Berlin");
  const at = (time) => new Date(`${days[season]}T${time}Z`);
  const runs = times.map(at);
  const moments = Array.from({ length: 36 }, (_, i) => new Date(at("00:00").getTime() + 5 * i * MINUTE_MS));

  it(`runs at ${times.join(", ")} UTC`, () => {
    expect(moments.filter((moment) => schedule.includes(moment))).toEqual(runs);
  });

  it("finds the same runs forwards and backwards", () => {
    for (const moment of moments) {
      const next = runs.find((run) => run > moment);
      const latest = runs.findLast((run) => run <= moment);
      if (next !== undefined) expect(schedule.after(moment)).toEqual(next);
      if (latest !== undefined) expect(schedule.latest(moment)).toEqual(latest);
    }
  });
});
