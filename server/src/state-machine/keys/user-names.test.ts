import { expect, it } from "vitest";
import { UserNames } from "./user-names.ts";

it("interns user names in a bounded cache", () => {
  const names = new UserNames();
  const seen = new Map<string, string>();
  for (let at = 0; at < 25_000; at += 1) seen.set(`user ${at}`, names.shared(`user ${at}`));
  expect([...seen].every(([name, shared]) => name === shared)).toBe(true);
  expect(names.count).toBeLessThanOrEqual(10_000);
});
