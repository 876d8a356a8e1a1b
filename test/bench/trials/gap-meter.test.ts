import { expect, it } from "vitest";
import { GapMeter, lengthMs } from "./gap-meter.ts";

it("reports the longest gap since the previous query", () => {
  const meter = new GapMeter();
  const from = meter.last;
  for (const after of [10, 15, 40, 45]) meter.acknowledged(from + after);
  expect(meter.takeLongest()).toEqual({ startMs: from + 15, endMs: from + 40 });
  meter.acknowledged(from + 50);
  expect(lengthMs(meter.takeLongest())).toBe(5);
});

it("a late report of an acknowledgement does not count as a gap", () => {
  const meter = new GapMeter();
  meter.acknowledged(meter.last + 100, meter.last + 98);
  expect(lengthMs(meter.takeLongest())).toBe(2);
});
