import { expect, it } from "vitest";
import { semaphoreBurst } from "./semaphore-burst.ts";

it("the traffic of a burst on a semaphore grows linearly with its callers", async () => {
  const [small, large] = [await semaphoreBurst(1_000, 100), await semaphoreBurst(10_000, 100)];
  console.log({ small, large });
  expect(large.queuedBytes).toBeLessThanOrEqual(12 * small.queuedBytes);
  // How many changes a waiter follows depends on timing. Quadratic growth would be a hundredfold.
  expect(large.totalBytes).toBeLessThanOrEqual(20 * small.totalBytes);
  expect(large.holdersMax).toBe(100);
});
