import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { LeaseKeeper } from "./lease-keeper.js";
import type { Renewer } from "./renewer.js";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A keepalive that waits for this many silent nodes in turn, and then succeeds on the next. */
function afterSilentNodes(count: number, ttlMs: number): Renewer {
  return {
    renew: (_, { hedgeDelayMs }) =>
      new Promise((resolve) => {
        setTimeout(() => resolve({ ttlMs, sentAtMs: performance.now() }), count * hedgeDelayMs);
      }),
  };
}

it.each([1_000, 5_000, 60_000])("keeps a lease of %i ms although two nodes are silent", async (ttlMs) => {
  const onLapse = vi.fn();
  const keeper = new LeaseKeeper({
    renewer: afterSilentNodes(2, ttlMs),
    leaseId: 1,
    ttlMs,
    sentAtMs: performance.now(),
    onLapse,
    onGone: () => undefined,
  });
  await vi.advanceTimersByTimeAsync(5 * ttlMs);
  expect(onLapse).not.toHaveBeenCalled();
  keeper.stop();
});
