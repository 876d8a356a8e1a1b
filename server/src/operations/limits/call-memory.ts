import type { Limiter } from "./limiters.ts";
import type { Reservation } from "./response-memory.ts";

/**
 * The place of a response in an HTTP/1 pipeline. It takes no memory while it is queued, because the responses
 * ahead of it may be waiting for that memory.
 */
export interface PipelinePlace {
  readonly isQueued: boolean;
  /** Calls `proceed` once the queued response is the next to be sent, or its connection has closed. */
  whenFirst(proceed: () => void): void;
}

/** The memory reserved for the response to one call. It is freed when the call ends. */
export class CallMemory {
  readonly pipeline: PipelinePlace | undefined;
  readonly #limiter: Limiter;
  readonly #onEnd: (ended: () => void) => void;
  /** From the budget for large responses. Paged results have a separate budget. */
  #reservation: Reservation | undefined;
  #pagedMemory: Reservation | undefined;
  #awaitsEnd = false;

  /**
   * `onEnd` registers a callback for when the response is sent or the client disconnects. It runs immediately
   * if the call has already ended.
   */
  constructor(limiter: Limiter, onEnd: (ended: () => void) => void, pipeline?: PipelinePlace) {
    this.pipeline = pipeline;
    this.#limiter = limiter;
    this.#onEnd = onEnd;
  }

  get isReserved(): boolean {
    return this.#reservation !== undefined;
  }

  /** Whether the response is counted in any budget. */
  get isCounted(): boolean {
    return this.isReserved || this.#pagedMemory !== undefined;
  }

  /** Holds the memory of a paged result, in place of an earlier one, until the call ends. */
  keep(memory: Reservation): void {
    this.#pagedMemory?.release();
    this.#pagedMemory = memory;
    if (this.#awaitsEnd) return;
    this.#awaitsEnd = true;
    this.#onEnd(() => {
      this.#awaitsEnd = false;
      this.#pagedMemory?.release();
    });
  }

  /** Frees the call's memory, so that it can wait for more, or for something else. */
  release(): void {
    this.#pagedMemory?.release();
    this.#pagedMemory = undefined;
    this.#reservation?.release();
    this.#reservation = undefined;
  }

  /**
   * Calls `ready` once `bytes` are reserved or the call has ended. An existing reservation is resized without
   * waiting, because two calls waiting for each other's memory would deadlock.
   */
  reserve(bytes: number, ready: () => void): void {
    if (this.pipeline?.isQueued === true) {
      this.pipeline.whenFirst(() => this.reserve(bytes, ready));
      return;
    }
    if (this.#reservation !== undefined) {
      this.#reservation.resize(bytes);
      ready();
      return;
    }
    let isWaiting = true;
    const proceed = (): void => {
      if (!isWaiting) return;
      isWaiting = false;
      ready();
    };
    const reservation = this.#limiter.reserve(bytes, proceed);
    this.#reservation = reservation;
    this.#onEnd(() => {
      reservation.release();
      this.#reservation = undefined;
      proceed();
    });
  }
}
