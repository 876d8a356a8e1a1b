import { describe, expect, it } from "vitest";
import { ErrorCode, type OperationResult, type Error as WireError } from "#proto";
import { promotedShare } from "../../test-support/promoted-share.ts";
import { wireError } from "../../test-support/wire-errors.ts";
import { bounds } from "../bounds.ts";
import type { OperationRequest } from "../calls/operation.ts";
import { Cancelled, NoQuorum, type QuorateError } from "../errors/quorate-error.ts";
import { deleteRequest, getRequest, putRequest } from "../kv/request.ts";
import { cancelOnAbort } from "./abort.ts";
import { OperationQueue } from "./operation-queue.ts";
import type { PendingOperation } from "./pending-operation.ts";

const put: OperationRequest = { case: "put", value: putRequest("/a", "1", {}, undefined, 0) };
const get: OperationRequest = { case: "get", value: getRequest("/a", {}) };

class Harness {
  readonly queue = new OperationQueue({
    mutationId: (sequence) => ({ sessionId: 7, sequence }),
    pendingMax: 100,
    doubtSpanMax: 10,
    backoff: { baseMs: 10, maxMs: 100 },
    random: () => 0.5,
  });
  readonly errors: QuorateError[] = [];
  readonly done: string[] = [];

  add(request: OperationRequest, timeoutMs = 1_000, nowMs = 0): PendingOperation {
    return this.queue.add(
      {
        request,
        bytes: 100,
        timeoutMs,
        succeed: (response) => this.done.push(response.case),
        fail: (error) => this.errors.push(error),
      },
      nowMs,
    );
  }

  take(stream: object): number[] {
    return this.queue.take(stream, 1_000, 1_000_000, 0).map((operation) => Number(operation.sequence));
  }

  answer(stream: object, operation: PendingOperation, error: WireError, nowMs = 0): void {
    this.queue.receive(stream, [result(operation.sequence, { case: "error", value: error })], nowMs);
  }

  succeed(stream: object, operation: PendingOperation): void {
    const value = { $typeName: "quorate.v1.PutResponse" as const, revision: 1n, path: "/a" };
    this.queue.receive(stream, [result(operation.sequence, { case: "put", value })], 0);
  }
}

function result(sequence: number, value: OperationResult["result"]): OperationResult {
  return { $typeName: "quorate.v1.OperationResult", sequence: BigInt(sequence), result: value };
}

const errorCodes = Object.values(ErrorCode).filter(
  (code): code is ErrorCode => typeof code === "number" && code > 0,
);

describe("the operation queue", () => {
  it("resends the last write with a new sequence number if the server invalidated the old one, and resolves it once", () => {
    const harness = new Harness();
    const stream = {};
    const [first, second] = [harness.add(put), harness.add(get)];
    expect(harness.take(stream)).toEqual([1, 2]);
    harness.queue.streamEnded(stream);
    harness.take(stream);
    harness.answer(stream, first, wireError(ErrorCode.CANCELLED));
    expect([first.sequence, harness.errors]).toEqual([3, []]);
    expect(harness.queue.lowestPending).toBe(2);
    expect(harness.take(stream)).toEqual([3]);
    harness.succeed(stream, second);
    harness.succeed(stream, first);
    expect([harness.done, harness.queue.size]).toEqual([["put", "put"], 0]);
  });

  it("numbers operations from 1, and puts each in only one batch", () => {
    const harness = new Harness();
    harness.add(put);
    harness.add(get);
    const stream = {};
    expect(harness.take(stream)).toEqual([1, 2]);
    expect(harness.take(stream)).toEqual([]);
  });

  it("limits batches by count and bytes, but always includes one operation", () => {
    const harness = new Harness();
    for (let i = 0; i < 5; i++) harness.add(put);
    const stream = {};
    expect(harness.queue.take(stream, 2, 10_000, 0)).toHaveLength(2);
    expect(harness.queue.take(stream, 10, 250, 0)).toHaveLength(2);
    expect(harness.queue.take(stream, 10, 1, 0)).toHaveLength(1);
  });

  it("advances the lowest pending sequence past completed and settled operations", () => {
    const harness = new Harness();
    const operations = [harness.add(put), harness.add(put), harness.add(put)];
    const stream = {};
    harness.take(stream);
    const [first, second, third] = operations;
    if (first === undefined || second === undefined || third === undefined) throw new Error("unreachable");
    harness.succeed(stream, second);
    expect(harness.queue.lowestPending).toBe(1);
    harness.queue.giveUp(first, new Cancelled("enough"));
    expect(harness.queue.lowestPending).toBe(1);
    harness.queue.forgetOutcome(first.sequence);
    expect(harness.queue.lowestPending).toBe(3);
    harness.succeed(stream, third);
    expect(harness.queue.lowestPending).toBe(4);
  });

  it("does not acknowledge a mutation with an unknown outcome until it is resolved or too many operations follow", () => {
    const harness = new Harness();
    const stream = {};
    const doubtful = harness.add(put);
    harness.take(stream);
    harness.queue.giveUp(doubtful, new Cancelled("enough"));
    expect(harness.errors).toEqual([
      expect.objectContaining({ code: "OUTCOME_UNKNOWN", mutation: { sessionId: 7, sequence: 1 } }),
    ]);
    const answered = (): void => {
      const operation = harness.add(put);
      harness.take(stream);
      harness.succeed(stream, operation);
    };
    for (let i = 0; i < 9; i++) answered();
    expect(harness.queue.lowestPending).toBe(1);
    answered();
    expect(harness.queue.lowestPending).toBe(12);
  });

  it("does not retain the sequence of a read, or of a mutation that certainly failed", () => {
    const harness = new Harness();
    const unsent = harness.add(put);
    harness.queue.giveUp(unsent, new Cancelled("enough"));
    const read = harness.add(get);
    harness.take({});
    harness.queue.giveUp(read, new Cancelled("enough"));
    expect(harness.errors.map((error) => error.code)).toEqual(["CANCELLED", "CANCELLED"]);
    expect(harness.queue.lowestPending).toBe(3);
  });

  it("stops retaining the results of mutations with unknown outcomes after SESSION_FULL", () => {
    const harness = new Harness();
    const stream = {};
    const doubtful = harness.add(put);
    const refused = harness.add(put);
    harness.take(stream);
    harness.queue.giveUp(doubtful, new Cancelled("enough"));
    harness.answer(stream, refused, wireError(ErrorCode.SESSION_FULL), 100);
    expect(harness.queue.lowestPending).toBe(2);
    harness.queue.releaseRetries(200);
    expect(harness.take(stream)).toEqual([2]);
  });

  it.each(errorCodes)(
    "fails a mutation with error code %i as not applied or unknown, and never resolves it",
    (code) => {
      const harness = new Harness();
      const stream = {};
      const operation = harness.add(put);
      harness.take(stream);
      harness.answer(stream, operation, wireError(code));
      harness.queue.expire(1_000, undefined);
      const unknown = [ErrorCode.OUTCOME_UNKNOWN, ErrorCode.INTERNAL, ErrorCode.SEQUENCE_FORGOTTEN].includes(
        code,
      );
      expect(harness.done).toEqual([]);
      expect(harness.errors.map(({ outcome }) => outcome)).toEqual([unknown ? "unknown" : "did-not-happen"]);
    },
  );

  it.each([ErrorCode.INVALID_ARGUMENT, ErrorCode.TOO_LARGE, ErrorCode.SESSION_EXPIRED, 999])(
    "a retry rejected with code %i does not prove that the earlier attempt failed",
    (code) => {
      const harness = new Harness();
      const first = {};
      const second = {};
      const operation = harness.add(put);
      harness.take(first);
      harness.queue.streamEnded(first);
      harness.take(second);
      harness.answer(second, operation, wireError(code));
      expect(harness.errors.map(({ outcome }) => outcome)).toEqual(["unknown"]);
    },
  );

  it("treats a mutation's empty result as an unknown outcome", () => {
    const harness = new Harness();
    const stream = {};
    const operation = harness.add(put);
    harness.take(stream);
    harness.queue.receive(stream, [result(operation.sequence, { case: undefined })], 0);
    expect(harness.errors).toEqual([expect.objectContaining({ outcome: "unknown" })]);
  });

  it("resends a lost stream's pending operations in order, except abandoned ones", () => {
    const harness = new Harness();
    const stream = {};
    const first = harness.add(put);
    const second = harness.add(put);
    const third = harness.add(put);
    harness.take(stream);
    harness.succeed(stream, first);
    harness.queue.giveUp(second, new Cancelled("enough"));
    harness.queue.streamEnded(stream);
    harness.add(get);
    expect(harness.take({})).toEqual([third.sequence, 4]);
  });

  it("rejects operations beyond the pending limit", () => {
    const harness = new Harness();
    for (let i = 0; i < 100; i++) harness.add(put);
    expect(() => harness.add(put)).toThrow(expect.objectContaining({ code: "OVERLOADED" }));
  });

  it("retries a transient rejection after a delay, with the same sequence", () => {
    const harness = new Harness();
    const stream = {};
    const operation = harness.add(put);
    harness.take(stream);
    harness.answer(stream, operation, wireError(ErrorCode.NO_QUORUM), 100);
    harness.queue.releaseRetries(101);
    expect(harness.take(stream)).toEqual([]);
    harness.queue.releaseRetries(105);
    expect(harness.take(stream)).toEqual([1]);
  });

  it("fails an unsent mutation with the session's last error", () => {
    const harness = new Harness();
    harness.add(put);
    harness.queue.expire(1_000, new NoQuorum("no leader"));
    expect(harness.errors).toEqual([
      expect.objectContaining({ code: "NO_QUORUM", outcome: "did-not-happen" }),
    ]);
  });

  it("fails a definitely rejected mutation with that rejection", () => {
    const harness = new Harness();
    const stream = {};
    const operation = harness.add(put);
    harness.take(stream);
    harness.answer(stream, operation, wireError(ErrorCode.NO_QUORUM));
    harness.queue.expire(1_000, undefined);
    expect(harness.errors).toEqual([expect.objectContaining({ code: "NO_QUORUM" })]);
  });

  it("skips a retry too close to the deadline, to avoid an unknown outcome", () => {
    const harness = new Harness();
    const stream = {};
    const operation = harness.add(put);
    harness.take(stream);
    harness.answer(stream, operation, wireError(ErrorCode.NO_QUORUM), 400);
    expect(harness.errors).toEqual([
      expect.objectContaining({ code: "NO_QUORUM", outcome: "did-not-happen" }),
    ]);
    expect(harness.queue.size).toBe(0);
  });

  it("fails an unanswered mutation with OUTCOME_UNKNOWN and an unanswered read with DEADLINE_EXCEEDED", () => {
    const harness = new Harness();
    harness.add(put);
    harness.add(get);
    harness.take({});
    harness.queue.expire(1_000, undefined);
    expect(harness.errors.map((error) => error.code)).toEqual(["OUTCOME_UNKNOWN", "DEADLINE_EXCEEDED"]);
  });

  it("keeps the outcome unknown after an uncertain attempt, even if later attempts are rejected", () => {
    const harness = new Harness();
    const first = {};
    const second = {};
    const operation = harness.add({ case: "delete", value: deleteRequest("/a", {}, undefined) });
    harness.take(first);
    harness.queue.streamEnded(first);
    harness.take(second);
    harness.answer(second, operation, wireError(ErrorCode.NO_QUORUM));
    harness.queue.expire(1_000, undefined);
    expect(harness.errors).toEqual([
      expect.objectContaining({ code: "OUTCOME_UNKNOWN", outcome: "unknown" }),
    ]);
  });

  it("treats a state machine rejection as final even after an uncertain attempt", () => {
    const harness = new Harness();
    const first = {};
    const second = {};
    const operation = harness.add(put);
    harness.take(first);
    harness.queue.streamEnded(first);
    harness.take(second);
    harness.answer(second, operation, wireError(ErrorCode.FENCED));
    expect(harness.errors).toEqual([expect.objectContaining({ code: "FENCED" })]);
  });

  it("SESSION_EXPIRED does not prove that an earlier attempt failed", () => {
    const harness = new Harness();
    const first = {};
    const second = {};
    const operation = harness.add(put);
    harness.take(first);
    harness.queue.streamEnded(first);
    harness.take(second);
    harness.answer(second, operation, wireError(ErrorCode.SESSION_EXPIRED));
    expect(harness.errors).toEqual([expect.objectContaining({ code: "OUTCOME_UNKNOWN" })]);
  });

  it("ignores a late response to an abandoned operation", () => {
    const harness = new Harness();
    const stream = {};
    const operation = harness.add(put);
    harness.take(stream);
    harness.queue.expire(1_000, undefined);
    harness.succeed(stream, operation);
    expect(harness.done).toEqual([]);
    expect(harness.errors).toHaveLength(1);
  });

  it("accepts results from a replaced stream, but ignores its rejections", () => {
    const harness = new Harness();
    const old = {};
    const present = {};
    const operation = harness.add(put);
    harness.take(old);
    harness.queue.streamEnded(old);
    harness.take(present);
    harness.answer(old, operation, wireError(ErrorCode.UNAVAILABLE));
    harness.queue.releaseRetries(10_000);
    expect(harness.take(present)).toEqual([]);
    harness.succeed(old, operation);
    expect(harness.done).toEqual(["put"]);
  });
});

describe("a withdrawn write", () => {
  const stream = {};
  const reason = new Cancelled("aborted");

  it("is never sent if it was still queued", () => {
    const harness = new Harness();
    harness.queue.withdraw(harness.add(put), reason);
    expect([harness.take(stream), harness.errors]).toEqual([[], [reason]]);
  });

  it("is not retried after a rejection", () => {
    const harness = new Harness();
    const write = harness.add(put);
    harness.take(stream);
    harness.queue.withdraw(write, reason);
    expect(harness.errors).toEqual([]);
    harness.answer(stream, write, wireError(ErrorCode.NO_QUORUM));
    harness.queue.releaseRetries(100);
    expect([harness.take(stream), harness.errors]).toEqual([[], [reason]]);
  });

  it("is resent if it may have been applied, so that its caller can undo it", () => {
    const harness = new Harness();
    const write = harness.add(put);
    harness.take(stream);
    harness.queue.streamEnded(stream);
    harness.queue.withdraw(write, reason);
    expect([harness.take({}), harness.errors]).toEqual([[1], []]);
  });
});

describe("write order", () => {
  const stream = {};
  const overloaded = wireError(ErrorCode.OVERLOADED);
  const predecessors = ({ queue }: Harness) => queue.take(stream, 100, 1e6, 0).map(({ after }) => after);

  it("names the last pending write as each write's predecessor", () => {
    const harness = new Harness();
    for (const request of [put, get, put]) harness.add(request);
    harness.queue.giveUp(harness.add(put), new Cancelled("aborted"));
    harness.add(put);
    expect(predecessors(harness)).toEqual([0n, undefined, 1n, 3n]);
  });

  it("holds later writes, but not reads, until a rejected write has been sent again", () => {
    const harness = new Harness();
    const [first, second] = [harness.add(put), harness.add(put)];
    harness.take(stream);
    harness.answer(stream, first, overloaded);
    harness.add(put);
    harness.add(get);
    expect(harness.take(stream)).toEqual([4]);
    harness.queue.releaseRetries(100);
    // The first attempt of the second write is still in flight, and will be rejected.
    expect(harness.take(stream)).toEqual([1]);
    harness.answer(stream, second, overloaded);
    expect(harness.take(stream)).toEqual([2, 3]);
  });

  it("sends the next write at once when a rejected write is cancelled", () => {
    const harness = new Harness();
    const first = harness.add(put);
    harness.take(stream);
    harness.answer(stream, first, overloaded);
    harness.add(put);
    harness.queue.giveUp(first, new Cancelled("aborted"));
    expect(predecessors(harness)).toEqual([0n]);
  });

  it("sends no write on a new stream while the old one has writes in flight", () => {
    const harness = new Harness();
    harness.add(put);
    harness.take(stream);
    harness.add(put);
    const next = {};
    expect(harness.take(next)).toEqual([]);
    harness.queue.streamEnded(stream);
    expect(harness.take(next)).toEqual([1, 2]);
  });

  it("fails a write whose sequence number was invalidated, rather than resend it after a later write", () => {
    const harness = new Harness();
    const [first] = [harness.add(put), harness.add(put)];
    harness.take(stream);
    harness.answer(stream, first, wireError(ErrorCode.CANCELLED));
    expect(harness.errors).toMatchObject([{ code: "UNAVAILABLE", outcome: "did-not-happen" }]);
  });

  it("shrinks the write window after a rejection, and fails unsent writes with that rejection", () => {
    const harness = new Harness();
    const writes = Array.from({ length: bounds.writeWindowMin + 1 }, () => harness.add(put));
    harness.take(stream);
    for (const write of writes) harness.answer(stream, write, overloaded);
    harness.queue.releaseRetries(100);
    expect(harness.take(stream)).toHaveLength(bounds.writeWindowMin);
    harness.queue.expire(1_000, undefined);
    expect(harness.errors.at(-1)?.code).toBe("OVERLOADED");
  });
});

it.each([
  ["without a signal", undefined],
  ["with a signal", new AbortController().signal],
])("keeps finished operations %s out of the old generation", (_, signal) => {
  const harness = new Harness();
  const stream = {};
  const share = promotedShare((path) => {
    const operation = harness.add({ case: "get", value: getRequest(path, {}) });
    if (signal !== undefined) cancelOnAbort(operation, signal, () => undefined);
    harness.take(stream);
    return () => harness.succeed(stream, operation);
  });
  expect(share).toBeLessThan(0.25);
});
