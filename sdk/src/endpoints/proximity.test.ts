import { expect, it } from "vitest";
import { Proximity } from "./proximity.ts";

it("judges a node by its fastest handshake", () => {
  const proximity = new Proximity();
  proximity.measured({ endpoint: "a:1", roundTripMs: 1 });
  proximity.measured({ endpoint: "b:1", roundTripMs: 80 });
  expect(["a:1", "b:1", "unknown:1"].map((each) => proximity.isNear(each))).toEqual([true, false, false]);
  for (const roundTripMs of [2, 200]) proximity.measured({ endpoint: "b:1", roundTripMs });
  expect(proximity.isNear("b:1")).toBe(true);
});
