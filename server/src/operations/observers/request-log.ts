import type { Logger } from "pino";
import { bounds } from "../../bounds.js";
import type { SettledBatch } from "../../node/requests/proposals.js";
import { pathIn, type RequestInfo } from "../operation-request.js";
import type { Origin } from "../origin.js";

/** What a request log needs. */
export interface RequestLogParts {
  /** From this many milliseconds on, a request is slow. */
  readonly thresholdMs: number;
  readonly logger: Logger;
  /** The batch whose callers are being answered; undefined while there is none. */
  readonly settling: () => SettledBatch | undefined;
}

/**
 * Logs slow requests, with what they waited for, and requests that met a defect of the server. Logging very
 * many would make them slower yet, so only a few per second are logged, and then how many more there were.
 */
export class RequestLog {
  readonly #thresholdMs: number;
  readonly #logger: Logger;
  readonly #settling: RequestLogParts["settling"];
  /** When the read that is being answered began, after its state was known to be fresh. */
  #readingMs: number | undefined;
  #secondBeganMs = Number.NEGATIVE_INFINITY;
  #inSecond = 0;

  constructor({ thresholdMs, logger, settling }: RequestLogParts) {
    this.#settling = settling;
    this.#thresholdMs = thresholdMs;
    this.#logger = logger;
  }

  /** An operation is answered. Logs it if it was slow. */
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
  reading(read: () => void): void {
    this.#readingMs = performance.now();
    try {
      read();
    } finally {
      this.#readingMs = undefined;
    }
  }

  /** A request failed with an unexpected error. Its client is told, but can do nothing about it. */
  defect(err: unknown, { call, origin }: RequestInfo): void {
    if (!this.#mayLog()) return;
    this.#logger.error(
      { operation: call.name, ...requesterOf(origin), err },
      "a request failed with an internal server error",
    );
  }

  /** Counts a line before it is built: under overload, every request is slow. */
  #mayLog(): boolean {
    const nowMs = performance.now();
    if (nowMs - this.#secondBeganMs >= 1_000) {
      const left = this.#inSecond - bounds.requestsLoggedMax;
      if (left > 0)
        this.#logger.warn({ count: left }, "more requests were slow or failed with an internal error");
      this.#secondBeganMs = nowMs;
      this.#inSecond = 0;
    }
    this.#inSecond += 1;
    return this.#inSecond <= bounds.requestsLoggedMax;
  }

  /**
   * Milliseconds that the request being answered, which began at `beganMs`, spent in each stage. One that is
   * answered at once, such as a refused one, has no stages.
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
    // The path may be invalid.
    ...(path === undefined ? {} : { path: path.slice(0, bounds.pathBytesMax) }),
    ...(parent === undefined ? {} : { trace: parent.traceparent.split("-")[1] }),
    ...(code === undefined ? {} : { code }),
  };
}

/** The session of a request, its number there, and its user. */
function requesterOf({ client, sessionId = 0, sequence }: Origin): object {
  return {
    ...(sessionId === 0 ? {} : { session: sessionId, request: sequence }),
    ...(client.user === "" ? {} : { user: client.user }),
  };
}
