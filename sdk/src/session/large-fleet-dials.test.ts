import { create } from "@bufbuild/protobuf";
import { SessionWelcomeSchema } from "@quorate/proto";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { breakerOptions } from "../endpoints/circuit-breaker.js";
import type { Verdict } from "../endpoints/connection-health.js";
import { EndpointPool } from "../endpoints/endpoint-pool.js";
import { DeadlineExceeded, NoQuorum, type QuorateError, Unavailable } from "../errors/quorate-error.js";
import { resolveOptions } from "../options/options.js";
import { Session } from "./session.js";
import { SessionStream } from "./session-stream.js";

const TTL_MS = 10_000;
const NEVER = Number.POSITIVE_INFINITY;

beforeEach(() => {
  vi.useFakeTimers();
  vi.spyOn(Math, "random").mockReturnValue(0.5);
});

afterEach(() => {
  vi.useRealTimers();
  vi.restoreAllMocks();
});

/**
 * A session in a large fleet on three nodes, whose first stream never responds. `script` gives the result of
 * each later dial: a rejection, or the milliseconds until the welcome.
 */
async function largeFleetSession(script: (dial: number) => QuorateError | number) {
  const dials: string[] = [];
  const streams: SessionStream[] = [];
  let judge = (_: Verdict): void => undefined;
  const welcome = create(SessionWelcomeSchema, {
    sessionId: 7n,
    ttlMs: BigInt(TTL_MS),
    sessions: 1_000n,
    clusterSessions: 3_000n,
  });
  vi.spyOn(SessionStream, "open").mockImplementation(async (endpoint, hello, handlers, { pacing }) => {
    const isFirst = hello.sessionId === 0;
    const sentAtMs = performance.now();
    if (!isFirst) {
      const result = script(dials.push(endpoint));
      if (result instanceof Error) throw result;
      const timeoutMs = pacing.welcomeTimeoutMs();
      await new Promise((resolve) => setTimeout(resolve, Math.min(result, timeoutMs)));
      if (result > timeoutMs) throw new DeadlineExceeded("no welcome");
    }
    const stream = {
      endpoint,
      writable: true,
      health: { isFailing: false },
      carriesKeepAlives: true,
      heardAtMs: performance.now(),
      send: () => undefined,
      keepAlive: () => new Promise((resolve) => isFirst || resolve([TTL_MS])),
      replaced: () => stream.destroy(new Unavailable("replaced")),
      discard: () => stream.destroy(new Unavailable("discarded")),
      destroy: (error: QuorateError) => {
        streams.splice(streams.indexOf(stream), 1);
        handlers.onEnd(stream, { error, fromServer: false });
      },
    } as unknown as SessionStream;
    streams.push(stream);
    if (isFirst) judge = (verdict) => handlers.onVerdict(stream, verdict);
    return { stream, welcome, sentAtMs };
  });
  const pool = new EndpointPool(["127.0.0.1:1", "127.0.0.1:2", "127.0.0.1:3"], breakerOptions, () => 0);
  const session = await Session.open(pool, resolveOptions({ sessionTtlMs: TTL_MS }), undefined);
  return { session, dials, streams, judge };
}

describe("a session in a large fleet whose stream breaks late in its TTL", () => {
  async function resumed(script: (dial: number) => number) {
    const { session, dials, streams } = await largeFleetSession(script);
    await vi.advanceTimersByTimeAsync(6_000);
    streams[0]?.destroy(new Unavailable("broken"));
    await vi.advanceTimersByTimeAsync(TTL_MS);
    expect(session.lostSignal.aborted).toBe(false);
    return { dials, connected: streams.map(({ endpoint }) => endpoint) };
  }

  it("a session fails over from a node that never sends a welcome", async () => {
    const { dials, connected } = await resumed((dial) => (dial === 1 ? NEVER : 10));
    expect(connected).toEqual([dials[1]]);
  });

  it("a session keeps waiting for a slow node's connection, while it also tries the others", async () => {
    const { dials, connected } = await resumed(() => 3_500);
    expect(dials.length).toBeLessThanOrEqual(3);
    expect(connected).toEqual([dials[0]]);
  });
});

describe("a session in a large fleet whose keepalive is stuck", () => {
  const down = new Unavailable("down");

  it.each<[string, (QuorateError | number)[]]>([
    ["the next node never welcomes it", [NEVER]],
    ["its first move fails", [down, down, down]],
    ["its node hangs during an election", [new NoQuorum("no leader"), new NoQuorum("no leader"), NEVER]],
  ])("a session with a stuck keepalive stays valid when %s", async (_, results) => {
    const { session, dials } = await largeFleetSession((dial) => results[dial - 1] ?? 10);
    await vi.advanceTimersByTimeAsync(2 * TTL_MS);
    expect(session.lostSignal.aborted).toBe(false);
    expect(dials).toHaveLength(results.length + 1);
  });

  it("a session stays valid when an earlier migration hangs", async () => {
    const { session, dials, judge } = await largeFleetSession((dial) => (dial === 1 ? NEVER : 10));
    await vi.advanceTimersByTimeAsync(5_500);
    judge("failing");
    await vi.advanceTimersByTimeAsync(1_000);
    expect(dials).toHaveLength(1);
    await vi.advanceTimersByTimeAsync(4_000);
    expect(session.lostSignal.aborted).toBe(false);
  });

  it.each([
    ["no node has a quorum", new NoQuorum("no leader"), 15],
    ["no node can be reached", down, 25],
  ])("a session limits its connection attempts while %s", async (_, error, dialsPerTtlMax) => {
    const { dials } = await largeFleetSession(() => error);
    await vi.advanceTimersByTimeAsync(6 * TTL_MS);
    expect(dials.length).toBeGreaterThan(6);
    expect(dials.length).toBeLessThanOrEqual(6 * dialsPerTtlMax);
  });
});
