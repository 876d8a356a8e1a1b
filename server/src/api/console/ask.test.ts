import { expect, it } from "vitest";
import { RequestError } from "../../operations/errors.js";
import { inTurns, withinRate } from "./ask.js";

it("lets other work go on between calls that are answered at once", async () => {
  let turns = 0;
  const turn = (): void => {
    turns += 1;
    timer = setImmediate(turn);
  };
  let timer = setImmediate(turn);
  const ask = inTurns(async (call) => ({ call }));
  for (let at = 0; at < 100; at += 1) expect(await ask("KV/get", {})).toEqual({ call: "KV/get" });
  clearImmediate(timer);
  expect(turns).toBeGreaterThanOrEqual(99);
});

it("makes calls again that were refused for their rate", async () => {
  let calls = 0;
  const ask = withinRate(async (call) => {
    if (++calls % 3 !== 0) throw new RequestError("OVERLOADED", "too fast", 0, 1);
    return { call };
  });
  const names = ["a", "b", "c", "d"];
  expect(await Promise.all(names.map((name) => ask(name, {})))).toEqual(names.map((call) => ({ call })));
});

it.each([
  ["a rate that would take too long", new RequestError("OVERLOADED", "too fast", 0, 60_000)],
  ["another limit", new RequestError("OVERLOADED", "too many at once")],
  ["a lack of rights", new RequestError("PERMISSION_DENIED", "no")],
])("passes on a refusal for %s", async (_, refusal) => {
  await expect(withinRate(() => Promise.reject(refusal))("KV/get", {})).rejects.toBe(refusal);
});
