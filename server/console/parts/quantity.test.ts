import { expect, it } from "vitest";
import { parseTime } from "#common/point-in-time";
import { moment } from "./quantity.ts";

it("the time fields accept a time as the console prints it", () => {
  for (const ms of [Date.UTC(2030, 0, 31, 13, 4, 5), Date.UTC(2030, 6, 1)])
    expect(parseTime(moment(ms + 400), 0)).toBe(ms);
});
