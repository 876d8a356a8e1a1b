import { type BackoffOptions, backoffMs } from "../process/backoff.js";

/** The state of a circuit breaker. */
export type BreakerState = "closed" | "open" | "half-open";

/** Options for a {@link CircuitBreaker}. */
export interface BreakerOptions {
  /** The number of consecutive failures that opens the breaker. */
  readonly failuresMax: number;
  /** The backoff for the open state. The breaker stays open for at least half of the current ceiling. */
  readonly open: BackoffOptions;
}

/** The breaker opens quickly, and stays open for only a quarter of the promised recovery time. */
export const breakerOptions: BreakerOptions = { failuresMax: 3, open: { baseMs: 250, maxMs: 500 } };

/**
 * Prevents repeated dials to a dead endpoint. Closed: attempts are allowed. Open: none is allowed until the
 * backoff has elapsed. Half-open: one probe is allowed, and its result closes or reopens the breaker.
 */
export class CircuitBreaker {
  readonly #options: BreakerOptions;
  readonly #random: () => number;
  #failures = 0;
  #openUntilMs = 0;

  constructor(options: BreakerOptions, random: () => number) {
    this.#options = options;
    this.#random = random;
  }

  /** Returns the breaker's state at `nowMs`, a time on the caller's monotonic clock. */
  state(nowMs: number): BreakerState {
    if (this.#failures < this.#options.failuresMax) return "closed";
    return nowMs < this.#openUntilMs ? "open" : "half-open";
  }

  /** When the open state ends; in the past if the breaker is not open. */
  get openUntilMs(): number {
    return this.#openUntilMs;
  }

  succeeded(): void {
    this.#failures = 0;
    this.#openUntilMs = 0;
  }

  failed(nowMs: number): void {
    this.#failures += 1;
    const extra = this.#failures - this.#options.failuresMax;
    if (extra < 0) return;
    const ceilingMs = Math.min(
      this.#options.open.maxMs,
      this.#options.open.baseMs * 2 ** Math.min(extra, 30),
    );
    const jitterMs = backoffMs(extra, this.#options.open, this.#random);
    this.#openUntilMs = nowMs + ceilingMs / 2 + jitterMs / 2;
  }
}
