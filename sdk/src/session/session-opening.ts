import { EndpointErrors } from "../endpoints/endpoint-errors.ts";
import { duration } from "../errors/duration.ts";
import { Cancelled, type QuorateError } from "../errors/quorate-error.ts";
import { onceAborted } from "../process/abort-listeners.ts";
import { Deadline } from "../process/deadline.ts";

/** Tracks a `connect` call until the session has its first stream. */
export class SessionOpening {
  /** Rejects after the timeout with each endpoint's error, with Cancelled, or with the error of `end`. */
  readonly done: Promise<void>;
  readonly #errors = new EndpointErrors();
  readonly #onError: ((error: QuorateError) => void) | undefined;
  #end = (_: QuorateError | undefined): void => undefined;

  /** `onError` receives the error of each failed attempt. `reportSlow` is called at the timeout. */
  constructor(
    timeoutMs: number,
    signal: AbortSignal | undefined,
    reportSlow: () => void,
    onError?: (error: QuorateError) => void,
  ) {
    this.#onError = onError;
    const ended = new Promise<void>((resolve, reject) => {
      this.#end = (error) => (error === undefined ? resolve() : reject(error));
    });
    const deadline = new Deadline(timeoutMs, () => {
      reportSlow();
      this.end(this.#errors.gaveUp(`connect: no session within ${duration(timeoutMs)}`));
    });
    const forget =
      signal &&
      onceAborted(signal, () => this.end(new Cancelled("connect: aborted", { cause: signal.reason })));
    this.done = ended.finally(() => {
      deadline.cancel();
      forget?.();
    });
  }

  attemptFailed(endpoint: string, error: QuorateError): void {
    this.#errors.add(endpoint, error);
    this.#onError?.(error);
  }

  end(error?: QuorateError): void {
    this.#end(error);
  }
}
