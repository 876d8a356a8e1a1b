import type { OperationTrace } from "../node/traces/operation-trace.ts";
import type { Tracer } from "../node/traces/tracer.ts";
import type { OperationCall } from "./calls.ts";
import { isProblem, type Problem, problemOf, RequestError } from "./errors.ts";
import type { Audit } from "./observers/audit.ts";
import { outcomeBytes } from "./observers/load-bytes.ts";
import type { LoadMeter } from "./observers/load-meter.ts";
import type { OperationMeter } from "./observers/operation-meter.ts";
import { traceOf } from "./observers/operation-tracing.ts";
import type { RequestLog } from "./observers/request-log.ts";
import type { OperationRequest, OpResult, RequestInfo } from "./operation-request.ts";
import type { Origin } from "./origin.ts";

/** The observers that are notified of every operation. */
export interface Observers {
  readonly meter: OperationMeter;
  readonly load: LoadMeter;
  /** Undefined if there is no audit log. */
  readonly audit: Audit | undefined;
  /** Undefined if nothing is traced. */
  readonly tracer: Tracer | undefined;
  readonly requestLog: RequestLog | undefined;
}

/** Called once with an operation's outcome. If it throws, it is called again with the error. */
export type Done<Reply extends OpResult> = (outcome: Reply | Problem) => void;

/** Tracks an operation from admission to response. */
export class InFlightOperation<Reply extends OpResult> implements RequestInfo {
  readonly call: OperationCall;
  readonly request: OperationRequest;
  readonly origin: Origin;
  readonly trace: OperationTrace | undefined;
  readonly #observers: Observers;
  readonly #done: Done<Reply>;
  /** The start time, if an observer needs the duration. */
  readonly #beganMs: number | undefined;
  readonly #isMeasured: boolean;

  constructor(
    observers: Observers,
    call: OperationCall,
    request: OperationRequest,
    origin: Origin,
    done: Done<Reply>,
  ) {
    const { meter, tracer, requestLog } = observers;
    this.#observers = observers;
    this.call = call;
    this.request = request;
    this.origin = origin;
    this.#done = done;
    this.trace = tracer === undefined ? undefined : traceOf(tracer, call, request, origin.parent);
    this.#isMeasured = meter.begin(call.name);
    this.#beganMs = this.#isMeasured || requestLog !== undefined ? performance.now() : undefined;
  }

  /** Records the outcome and passes it to the caller. */
  end(outcome: Reply | Problem): void {
    const { call, origin, trace } = this;
    const observers = this.#observers;
    const code = isProblem(outcome) ? outcome.code : undefined;
    if (call.isLimited) origin.client.limiter.end();
    observers.meter.completed(code);
    observers.load.sent(origin.client.source, outcomeBytes(outcome));
    if (this.#beganMs !== undefined) this.#tookSince(this.#beganMs, code);
    observers.audit?.operation(this, outcome);
    if (trace === undefined) {
      this.#respond(outcome);
      return;
    }
    trace.step("answer");
    this.#respond(outcome);
    // End the trace in the next tick, after the session's batched responses have been sent.
    process.nextTick(() => trace.end(code));
  }

  /** Does the operation's work, and fails the operation if that throws. */
  run(work: () => void): void {
    try {
      work();
    } catch (thrown) {
      this.fail(thrown);
    }
  }

  /** Fails the operation with an exception thrown during its execution. */
  fail(thrown: unknown): void {
    this.#logDefect(thrown);
    this.end(problemOf(thrown));
  }

  #respond(outcome: Reply | Problem): void {
    try {
      this.#done(outcome);
    } catch (thrown) {
      this.#logDefect(thrown);
      this.#done(problemOf(thrown));
    }
  }

  #tookSince(beganMs: number, code: string | undefined): void {
    const { meter, requestLog } = this.#observers;
    const nowMs = performance.now();
    if (this.#isMeasured) meter.took(this.call.name, nowMs - beganMs, requestLog?.stages(beganMs, nowMs));
    requestLog?.ended(this, code, beganMs, nowMs);
  }

  #logDefect(thrown: unknown): void {
    if (!(thrown instanceof RequestError)) {
      this.#observers.requestLog?.defect(thrown, this);
    }
  }
}
