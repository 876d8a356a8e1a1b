import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { LeaseKeeper } from "./lease-keeper.ts";
import type { Renewer } from "./renewer.ts";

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

it.each([
  [2_000, 1_000],
  [7_000, 1],
])("after a hello that was held for %i ms, sends the next keepalive in %i ms", async (heldMs, dueMs) => {
  const renew = vi.fn(() => Promise.reject(new Error("no node")));
  const sentAtMs = performance.now();
  const events = { onLapse: () => undefined, onGone: () => undefined };
  const keeper = new LeaseKeeper({ renewer: { renew }, leaseId: 1, ttlMs: 9_000, sentAtMs, ...events });
  await vi.advanceTimersByTimeAsync(5_500);
  const helloSentAtMs = performance.now();
  await vi.advanceTimersByTimeAsync(heldMs);
  keeper.renewed(helloSentAtMs, 9_000);
  renew.mockClear();
  await vi.advanceTimersByTimeAsync(dueMs - 1);
  expect(renew).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1);
  expect(renew).toHaveBeenCalledOnce();
  keeper.stop();
});
