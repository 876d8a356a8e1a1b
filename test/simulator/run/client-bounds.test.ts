import { expect, it } from "vitest";
import { drawOptions } from "./options.js";

it("the clients are a crowd in some runs, but not in most", () => {
  const runs = Array.from({ length: 100 }, (_, seed) => drawOptions(seed));
  const crowds = runs.filter(({ clients, clientBounds }) => clients > clientBounds.largeFleetSessions);
  expect(crowds.length).toBeGreaterThan(5);
  expect(crowds.length).toBeLessThan(50);
});
