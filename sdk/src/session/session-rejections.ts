import type { EndpointPool } from "../endpoints/endpoint-pool.ts";
import { Rejections } from "../endpoints/rejections.ts";
import { HistoryChanged, type QuorateError, Unavailable } from "../errors/quorate-error.ts";

/** The errors of a session's search for a node, and what they mean for the session. */
export class SessionRejections extends Rejections {
  readonly #isOpening: () => boolean;

  /** `isOpening`: whether the session has never had a stream. It takes more rejections to end one that has. */
  constructor(pool: EndpointPool, isOpening: () => boolean) {
    super(pool, () => !isOpening());
    this.#isOpening = isOpening;
  }

  /** The error that shows that the session's cluster seems to have been replaced, if there is one. */
  get lostHistoryError(): QuorateError | undefined {
    const error = this.find("HISTORY_CHANGED");
    return error !== undefined && this.#isHistoryLost(error) ? error : undefined;
  }

  /**
   * Returns the error to report for a failed attempt. Applications treat HistoryChanged as final, so it is
   * reported as Unavailable while only a few responses have come from a different cluster. Several in a row
   * from one endpoint (`isPersistentlyForeign`) are enough. That fails only the calls that time out
   * meanwhile; ending the session needs more (`endsSession`).
   */
  errorToReport(error: QuorateError): QuorateError {
    if (this.isPersistentlyForeign) return error;
    const isStray = error.code === "HISTORY_CHANGED" && !this.#isHistoryLost(error);
    return isStray ? new Unavailable(error.message, { cause: error }) : error;
  }

  /**
   * Whether an attempt's error ends a session that has no stream.
   *
   * An existing session outlasts errors about its credentials until its TTL has passed, because the client
   * may get a new token in time. UNAUTHENTICATED and HISTORY_CHANGED may also come from an endpoint that
   * leads to another cluster, so the endpoints must agree: normally all of them (`isFinal`). Once the TTL has
   * passed, half of them suffice.
   */
  endsSession(error: QuorateError, ttlLeftMs: number): boolean {
    const isOpening = this.#isOpening();
    const hasTtlPassed = !isOpening && ttlLeftMs <= 0;
    switch (error.code) {
      case "INVALID_ARGUMENT":
        return true;
      case "PERMISSION_DENIED":
        return isOpening || hasTtlPassed;
      case "UNAUTHENTICATED":
        if (isOpening) return this.isFinal(error);
        return hasTtlPassed && this.halfReturned(error.code);
      case "HISTORY_CHANGED":
        if (this.isFinal(error)) return true;
        return hasTtlPassed && this.#isHistoryLost(error);
      default:
        return false;
    }
  }

  /** Whether the session's cluster has lost writes, or half of the endpoints now lead to another cluster. */
  #isHistoryLost(error: QuorateError): boolean {
    return (error instanceof HistoryChanged && error.hasLostWrites) || this.halfReturned("HISTORY_CHANGED");
  }
}
