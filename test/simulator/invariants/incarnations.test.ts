import { expect, it } from "vitest";
import { violationOf } from "./hand-made-run.test-support.ts";
import { Incarnations } from "./incarnations.ts";

it("accepts messages only from a member's last known process or a later restart on the same data", () => {
  const lives = new Incarnations();
  for (const life of ["1-aa", "1-aa", "2-bb.aa", "4-cc.ff.bb.aa", "4-cc.ff.bb.aa"])
    lives.taken("7", "8", life);
  for (const life of ["4-dd", "3-aa", "2-bb.aa", "5-ee.dd", "6-ab.ee.dd", ""]) {
    expect(violationOf(() => lives.taken("7", "8", life))).toBe("ID");
  }
  expect(lives.numberTaken(7, 8)).toBe(4);
  expect(lives.numberTaken(9, 8)).toBe(0);
  // Another node may have seen only an earlier incarnation.
  lives.taken("9", "8", "3-aa");
});
