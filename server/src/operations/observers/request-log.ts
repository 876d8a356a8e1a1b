import type { Logger } from "pino";
import type { SettledBatch } from "../../node/requests/proposals.ts";
import { operationBounds } from "../bounds.ts";
import { pathIn, type RequestInfo } from "../operation-request.ts";
import type { Origin } from "../origin.ts";

/** The dependencies and settings of `RequestLog`. */
export interface RequestLogParts {
  /** The slow-request threshold, in milliseconds. */
  readonly thresholdMs: number;
  readonly logger: Logger;
  /** Returns the batch whose results are currently being delivered, if any. */
  readonly settling: () => SettledBatch | undefined;
}

/**
 * Logs slow requests, with a breakdown of their time, and requests that hit an internal error. To avoid
 * adding load, only a few are logged per second, followed by a count of the rest.
 */
export class RequestLog {
  readonly #thresholdMs: number;
  readonly #logger: Logger;
  readonly #settling: RequestLogParts["settling"];
  /** When the current read started executing, after the state was confirmed to be current. */
  #readingMs: number | undefined;
  #secondBeganMs = Number.NEGATIVE_INFINITY;
  #requestsThisSecond = 0;

  constructor({ thresholdMs, logger, settling }: RequestLogParts) {
    this.#settling = settling;
    this.#thresholdMs = thresholdMs;
    this.#logger = logger;
  }

  /** Called when an operation completes. Logs it if it was slow. */
  ended(info: RequestInfo, code: string | undefined, beganMs: number, nowMs: number): void {
    if (nowMs - beganMs < this.#thresholdMs || !this.#mayLog()) return;
    const stagesMs = Object.fromEntries(
      Object.entries(this.stages(beganMs, nowMs)).map(([stage, ms]) => [stage, Math.round(ms)]),
    );
    const facts = { ...factsOf(info, code), ...requesterOf(info.origin) };
    const tookMs = Math.round(nowMs - beganMs);
    this.#logger.warn({ ...facts, tookMs, stagesMs }, "a request was slow");
  }

  /** Runs a read that responds synchronously, and records when it began. */
  timeRead(read: () => void): void {
    this.#readingMs = performance.now();
    try {
      read();
    } finally {
      this.#readingMs = undefined;
    }
  }

  /** Logs an internal error. The client also receives the error, but cannot act on it. */
  defect(err: unknown, { call, origin }: RequestInfo): void {
    if (!this.#mayLog()) return;
    this.#logger.error(
      { operation: call.name, ...requesterOf(origin), err },
      "a request failed with an internal server error",
    );
  }

  /** Applies the rate limit before a log line is built, because under overload every request is slow. */
  #mayLog(): boolean {
    const nowMs = performance.now();
    if (nowMs - this.#secondBeganMs >= 1_000) {
      const left = this.#requestsThisSecond - operationBounds.requestsLoggedMax;
      if (left > 0)
        this.#logger.warn({ count: left }, "more requests were slow or failed with an internal error");
      this.#secondBeganMs = nowMs;
      this.#requestsThisSecond = 0;
    }
    this.#requestsThisSecond += 1;
    return this.#requestsThisSecond <= operationBounds.requestsLoggedMax;
  }

  /**
   * Returns the milliseconds that the current request, started at `beganMs`, spent in each stage. A request
   * that completes immediately, such as a rejected one, has no stages.
   */
  stages(beganMs: number, nowMs: number): Readonly<Record<string, number>> {
    const readingMs = this.#readingMs;
    const batch = this.#settling();
    const ms = (from: number, to: number): number => Math.max(0, to - from);
    if (readingMs !== undefined) return { confirm: ms(beganMs, readingMs), read: ms(readingMs, nowMs) };
    if (batch === undefined) return {};
    const { proposedMs, applyingMs = nowMs } = batch;
    return {
      queue: ms(beganMs, proposedMs),
      commit: ms(proposedMs, applyingMs),
      ...(batch.applyingMs === undefined ? {} : { apply: ms(applyingMs, nowMs) }),
    };
  }
}

function factsOf({ call, request, origin: { parent } }: RequestInfo, code: string | undefined): object {
  const path = pathIn(request);
  return {
    operation: call.name,
    // Truncate the path, because it may not have been validated.
    ...(path === undefined ? {} : { path: path.slice(0, operationBounds.pathBytesMax) }),
    ...(parent === undefined ? {} : { trace: parent.traceparent.split("-")[1] }),
    ...(code === undefined ? {} : { code }),
  };
}

/** Returns a request's session ID, sequence number and user. */
function requesterOf({ client, sessionId = 0, sequence }: Origin): object {
  return {
    ...(sessionId === 0 ? {} : { session: sessionId, request: sequence }),
    ...(client.user === "" ? {} : { user: client.user }),
  };
}
