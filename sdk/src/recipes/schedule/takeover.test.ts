import { describe, expect, it } from "vitest";
import { CronSchedule } from "./cron-schedule.ts";
import { planTakeover } from "./takeover.ts";

const at = (time) => new Date(`2026-03-0${time}Z`);
const ran = at("1T03:00");
const record = {
  pattern: "0 3 * * *",
  timezone: "UTC",
  through: ran.toISOString(),
  next: at("2T03:00").toISOString(),
};
const plan = (stored, pattern, now, timezone = "UTC") =>
  planTakeover(stored, new CronSchedule(pattern, timezone), now);

it("starts a new job from now", () => {
  expect(plan({}, "0 3 * * *", at("1T14:00"))).toEqual({ through: at("1T14:00") });
});

describe("with a stored schedule", () => {
  const stored = { through: ran, record };

  it("catches up if the schedule is the same", () => {
    expect(plan(stored, "0 3 * * *", at("2T14:00"))).toEqual({ through: ran });
  });

  it.each([
    ["0 4 * * *", "UTC"],
    ["0 3,4 * * *", "UTC"],
    ["0 3 * * *", "America/New_York"],
  ])("owes nothing after a change to %s in %s", (pattern, timezone) => {
    expect(plan(stored, pattern, at("1T14:00"), timezone)).toEqual({ through: at("1T14:00") });
  });

  it("still owes a missed time that both schedules have", () => {
    const now = at("2T03:00:08");
    expect(plan(stored, "0 3,15 * * *", now)).toEqual({ through: now, missed: at("2T03:00") });
    expect(plan(stored, "0 4 * * *", now)).toEqual({ through: now });
  });

  it("owes the latest of several missed times that both schedules have", () => {
    const thrice = { through: ran, record: { ...record, pattern: "0 3,5,7,9 * * *" } };
    const missedBy = (pattern) => plan(thrice, pattern, at("1T14:00")).missed;
    expect(["0 3,7 * * *", "0 3-12 * * *", "30 * * * *"].map(missedBy)).toEqual([
      at("1T07:00"),
      at("1T09:00"),
      undefined,
    ]);
  });

  it("owes nothing for a stored schedule that it cannot read", () => {
    const unknown = { through: ran, record: { ...record, timezone: "Mars/Base" } };
    expect(plan(unknown, "0 3 * * *", at("2T14:00"))).toEqual({ through: at("2T14:00") });
  });

  it("does not go back behind a run of a machine whose clock is ahead", () => {
    expect(plan(stored, "0 3,15 * * *", at("1T02:59"))).toEqual({ through: ran });
  });
});

describe.each([
  ["no record", undefined],
  [
    "a record that a later run has not updated",
    { ...record, pattern: "0 4 * * *", through: "2026-02-01T04:00:00.000Z" },
  ],
])("with %s", (_, outdated) => {
  const stored = { through: ran, record: outdated };

  it("catches up if the last run fits the schedule", () => {
    expect(plan(stored, "0 3 * * *", at("2T14:00"))).toEqual({ through: ran });
  });

  it("catches up for a job that has never run", () => {
    const created = at("1T12:34:56.789");
    expect(plan({ ...stored, through: created }, "0 3 * * *", at("2T14:00"))).toEqual({ through: created });
  });

  it("owes nothing if the last run belongs to another schedule", () => {
    expect(plan(stored, "0 4 * * *", at("1T14:00"))).toEqual({ through: at("1T14:00") });
  });
});
