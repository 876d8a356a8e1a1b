import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { FleetPacing } from "../endpoints/fleet-pacing.ts";
import { type QuorateError, Unavailable } from "../errors/quorate-error.ts";
import { LeaseKeeper } from "./lease-keeper.ts";
import { PendingRenewal } from "./pending-renewal.ts";
import type { Renewer } from "./renewer.ts";

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** A session on `a:1`, whose first keepalive has just been sent and has no response. */
async function renewingSession() {
  const session = { endpoint: "a:1", resume: (): void => undefined };
  const attempts: { readonly endpoint: string; readonly fail: (error: QuorateError) => void }[] = [];
  const renew: Renewer["renew"] = (_id, limits) =>
    new Promise((resolve, reject) => {
      const pending = new PendingRenewal(limits, {
        pacing: new FleetPacing(),
        backoff: { baseMs: 20, maxMs: 1_000 },
        sessionSearch: { isRunning: false, retryIntervalMs: 0 },
        onStream: () => new Promise((fail) => attempts.push({ endpoint: session.endpoint, fail })),
        byCall: ({ onResult }) => {
          attempts.push({ endpoint: "any node", fail: onResult });
          return () => undefined;
        },
        settled: (result) => (result instanceof Error ? reject(result) : resolve(result)),
      });
      session.resume = () => pending.resume();
      pending.begin();
    });
  const events = { onLapse: () => undefined, onGone: () => undefined };
  const keeper = new LeaseKeeper({
    renewer: { renew },
    leaseId: 1,
    ttlMs: 9_000,
    sentAtMs: performance.now(),
    ...events,
  });
  await vi.advanceTimersByTimeAsync(3_100);
  return { session, keeper, attempts, endpoints: () => attempts.map(({ endpoint }) => endpoint) };
}

it("sends a keepalive only once on a session's new stream when the old stream ends", async () => {
  const { session, attempts, endpoints } = await renewingSession();
  session.endpoint = "b:1";
  session.resume();
  attempts[0]?.fail(new Unavailable("replaced by another stream"));
  await vi.advanceTimersByTimeAsync(1_000);
  expect(endpoints()).toEqual(["a:1", "b:1"]);
});

it("stops trying other nodes once a welcome has renewed the session, and sends the next keepalive", async () => {
  const { keeper, endpoints } = await renewingSession();
  keeper.renewed(performance.now(), 9_000);
  await vi.advanceTimersByTimeAsync(2_800);
  expect(endpoints()).toEqual(["a:1"]);
  await vi.advanceTimersByTimeAsync(200);
  expect(endpoints()).toEqual(["a:1", "a:1"]);
});

it("searches by a call within the TTL while the session stays on a silent node", async () => {
  const { keeper, endpoints } = await renewingSession();
  await vi.advanceTimersByTimeAsync(4_000);
  expect(keeper.lapsed).toBe(false);
  expect(endpoints()).toEqual(["a:1", "any node"]);
});
