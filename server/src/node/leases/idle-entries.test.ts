import { expect, it } from "vitest";
import { IdleEntries } from "./idle-entries.ts";

it("is due at doubling intervals, and then every 30 s", () => {
  const entries = new IdleEntries(1_000);
  const due = [];
  for (let second = 0; second <= 100; second++) if (entries.take(1_000 + second * 1_000)) due.push(second);
  expect(due).toEqual([2, 4, 8, 16, 32, 62, 92]);
});
