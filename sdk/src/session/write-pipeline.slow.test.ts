import { create } from "@bufbuild/protobuf";
import { expect, it } from "vitest";
import { ErrorCode, type OperationResult, OperationResultSchema } from "#proto";
import { wireError } from "../../test-support/wire-errors.ts";
import { putRequest } from "../kv/request.ts";
import { OperationQueue } from "./operation-queue.ts";

const STEP_MS = 10;

interface Conditions {
  readonly perSecond: number;
  readonly roundTripMs: number;
  /** The writes per second that the node starts; the rest wait in its queue. */
  readonly capacity?: number;
  readonly isMalformed?: (sequence: number) => boolean;
  readonly isClientBlocked?: (nowMs: number) => boolean;
}

/** Runs a session's queue against a model of a node for 20 s, and counts the outcomes of the valid writes. */
function outcomes(conditions: Conditions): Record<string, number> {
  const { perSecond, roundTripMs, capacity = 1e6, isMalformed, isClientBlocked } = conditions;
  const queue = new OperationQueue({
    mutationId: (sequence) => ({ sessionId: 1, sequence }),
    ...{ pendingMax: 65_536, doubtSpanMax: 32_768, backoff: { baseMs: 20, maxMs: 1_000 }, random: () => 0.5 },
  });
  const counts: Record<string, number> = {};
  const count = (code: string): void => {
    if (code !== "INVALID_ARGUMENT") counts[code] = (counts[code] ?? 0) + 1;
  };
  const request = { case: "put", value: putRequest("/a", "", {}, undefined, 0) } as const;
  const stream = {};
  const executed = new Set([0n]);
  const replies: { atMs: number; result: OperationResult; queuedMs: number }[] = [];
  let busyUntilMs = 0;
  for (let nowMs = 0, issued = 0; nowMs < 30_000; nowMs += STEP_MS) {
    if (isClientBlocked?.(nowMs)) continue;
    for (; issued < (Math.min(nowMs, 20_000) * perSecond) / 1_000; issued++) {
      const fail = ({ code }: { code: string }): void => count(code);
      queue.add({ request, bytes: 100, timeoutMs: 5_000, succeed: () => count("ok"), fail }, nowMs);
    }
    const due = replies.findIndex(({ atMs }) => atMs > nowMs);
    for (const { result, queuedMs } of replies.splice(0, due === -1 ? replies.length : due)) {
      queue.receive(stream, [result], nowMs, queuedMs);
    }
    queue.releaseRetries(nowMs);
    queue.expire(nowMs, undefined);
    for (const { sequence, after = 0n } of queue.take(stream, 1e6, 1e9, nowMs)) {
      const gap = executed.has(after) ? undefined : ErrorCode.OVERLOADED;
      const code = isMalformed?.(Number(sequence)) ? ErrorCode.INVALID_ARGUMENT : gap;
      if (code === undefined) executed.add(sequence);
      const result = create(OperationResultSchema, {
        sequence,
        result: code === undefined ? { case: "put", value: {} } : { case: "error", value: wireError(code) },
      });
      busyUntilMs = Math.max(busyUntilMs, nowMs) + 1_000 / capacity;
      replies.push({ atMs: busyUntilMs + roundTripMs, result, queuedMs: busyUntilMs - nowMs });
    }
  }
  return counts;
}

it("slow responses fail no write", () => {
  expect(outcomes({ perSecond: 100, roundTripMs: 1_200 })).toEqual({ ok: 2_000 });
});

it("malformed writes fail no valid one on a long link", () => {
  const isMalformed = (sequence: number): boolean => sequence % 20 === 7;
  expect(outcomes({ perSecond: 150, roundTripMs: 400, isMalformed })).toEqual({ ok: 2_850 });
});

it("a client that blocks its event loop fails no write", () => {
  const isClientBlocked = (nowMs: number): boolean => nowMs % 1_510 > 0;
  expect(outcomes({ perSecond: 500, roundTripMs: 1, isClientBlocked })).toEqual({ ok: 10_000 });
});

it("under overload, the node stays busy and the excess fails with a definite error", () => {
  const { ok, OUTCOME_UNKNOWN: unknown } = outcomes({ perSecond: 2_000, roundTripMs: 10, capacity: 1_000 });
  expect(ok).toBeGreaterThan(20_000);
  expect(unknown).toBeUndefined();
});
