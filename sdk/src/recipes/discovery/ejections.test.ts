import { expect, it } from "vitest";
import { Ejections } from "./ejections.ts";
import type { ServiceInstance } from "./instance.ts";

const instances = ["a", "b", "c"].map(
  (id): ServiceInstance => ({ id, address: `${id}:80`, metadata: {}, weight: 1, load: 0, status: "up" }),
);

function left(ejections: Ejections, nowMs: number): string {
  return ejections
    .without(instances, nowMs)
    .map(({ id }) => id)
    .join("");
}

it("a failed instance is skipped for a second at first, and for longer after each further failure", () => {
  const ejections = new Ejections(() => 1);
  expect(left(ejections, 0)).toBe("abc");
  // Ten concurrent requests fail together.
  for (let n = 0; n < 10; n += 1) ejections.failed("b", n);
  expect([left(ejections, 999), left(ejections, 1_000)]).toEqual(["ac", "abc"]);
  ejections.failed("b", 1_000);
  expect([left(ejections, 2_999), left(ejections, 3_000)]).toEqual(["ac", "abc"]);
  for (let nowMs = 3_000; nowMs < 200_000; nowMs += 30_000) ejections.failed("b", nowMs);
  expect([left(ejections, 212_999), left(ejections, 213_000)]).toEqual(["ac", "abc"]);
});

it("the ejection backoff resets after an instance has worked for a while or restarted", () => {
  const ejections = new Ejections(() => 1);
  ejections.failed("b", 0);
  ejections.failed("b", 1_000);
  ejections.failed("b", 60_000);
  expect([left(ejections, 60_999), left(ejections, 61_000)]).toEqual(["ac", "abc"]);
  ejections.failed("b", 61_000);
  ejections.forget("b");
  expect(left(ejections, 61_001)).toBe("abc");
});

it("failed instances are still picked if no other instance remains", () => {
  const ejections = new Ejections(() => 1);
  for (const id of ["a", "b"]) ejections.failed(id, 0);
  expect(left(ejections, 1)).toBe("c");
  ejections.failed("c", 1);
  expect(left(ejections, 2)).toBe("abc");
});
