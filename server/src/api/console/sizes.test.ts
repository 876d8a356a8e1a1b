import { expect, it } from "vitest";
import { RequestError } from "../../operations/errors.js";
import type { Reader } from "./console-client.js";
import { fakeReader } from "./reader.test-support.js";
import { sizes } from "./sizes.js";

/** A fake node where "/" has `children` children of 10 bytes each. A response holds at most 200. */
const nodeWith = (children: number, beforeStat = (): void => undefined): Reader =>
  fakeReader({
    stat: (path) => {
      beforeStat();
      return path === "/" ? { keys: children, bytes: 10 * children } : { keys: 1, bytes: 10 };
    },
    list: () => ({
      nodes: Array.from({ length: Math.min(children, 200) }, (_, at) => ({ path: `/${at}` })),
      more: children > 200,
    }),
  });

it("reports the size of each child of a directory", async () => {
  const { others, ...whole } = await sizes({ path: "/" }, nodeWith(2));
  expect(others).toBeUndefined();
  const part = { isDirectory: false, keys: 1, bytes: 10 };
  expect(whole).toEqual({
    path: "/",
    keys: 2,
    bytes: 20,
    parts: [
      { path: "/0", ...part },
      { path: "/1", ...part },
    ],
  });
});

it("reports the children beyond the limit as one combined size", async () =>
  expect(await sizes({}, nodeWith(1_000))).toMatchObject({
    keys: 1_000,
    others: { keys: 800, bytes: 8_000 },
  }));

it("stops measuring at the rate limit, and reports the remaining children as one combined size", async () => {
  let calls = 0;
  const reader = nodeWith(100, () => {
    if (++calls > 4) throw new RequestError("OVERLOADED", "too fast", 0, 500);
  });
  expect(await sizes({}, reader)).toMatchObject({
    keys: 100,
    parts: [{ path: "/0" }, { path: "/1" }, { path: "/2" }],
    others: { keys: 97, bytes: 970 },
  });
  expect(calls).toBeLessThan(20);
});
