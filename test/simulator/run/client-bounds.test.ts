import { expect, it } from "vitest";
import { drawOptions } from "./options.ts";

it("the SDK's mode for clusters with many sessions is enabled in a minority of runs", () => {
  const runs = Array.from({ length: 100 }, (_, seed) => drawOptions(seed));
  const crowds = runs.filter(({ clients, clientBounds }) => clients > clientBounds.largeFleetSessions);
  expect(crowds.length).toBeGreaterThan(5);
  expect(crowds.length).toBeLessThan(50);
});
