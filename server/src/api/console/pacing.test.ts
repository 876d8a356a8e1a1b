import { expect, it } from "vitest";
import { RequestError } from "../../operations/errors.ts";
import { withinRate } from "./pacing.ts";

it("retries console calls that exceed the rate limit", async () => {
  let calls = 0;
  const retry = withinRate();
  const attempt = async (call: string) => {
    if (++calls % 3 !== 0) throw new RequestError("OVERLOADED", "too fast", 0, 1);
    return { call };
  };
  const names = ["a", "b", "c", "d"];
  expect(await Promise.all(names.map((name) => retry(() => attempt(name))))).toEqual(
    names.map((call) => ({ call })),
  );
});

it.each([
  ["a rate that would take too long", new RequestError("OVERLOADED", "too fast", 0, 60_000)],
  ["another limit", new RequestError("OVERLOADED", "too many at once")],
  ["a lack of rights", new RequestError("PERMISSION_DENIED", "no")],
])("does not retry a console call rejected for %s", async (_, refusal) => {
  await expect(withinRate()(() => Promise.reject(refusal))).rejects.toBe(refusal);
});
