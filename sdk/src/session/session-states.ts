import type { ConnectionState, StateChange } from "../options/options.ts";

/**
 * The state of a session, and the changes reported to its application. Invariant: `connected` is reported
 * once, then `suspended` and `resumed` in turns, then `expired`, `closed`, or first `expired` and then
 * `closed`. Nothing follows, and no change is reported twice.
 */
export class SessionStates {
  readonly #report: (change: StateChange) => void;
  #state: ConnectionState = "suspended";
  #everConnected = false;

  constructor(report: (change: StateChange) => void) {
    this.#report = report;
  }

  get current(): ConnectionState {
    return this.#state;
  }

  /** Whether the session has expired or been closed. */
  get hasEnded(): boolean {
    return this.#state === "expired" || this.#state === "closed";
  }

  /** Records that the session has a stream, and is known to be alive. */
  connected(): void {
    if (this.#state !== "suspended") return;
    this.#state = "connected";
    const change = this.#everConnected ? "resumed" : "connected";
    this.#everConnected = true;
    this.#report(change);
  }

  /** Records that the stream was lost, or that the session may have expired. */
  suspended(): void {
    if (this.#state !== "connected") return;
    this.#state = "suspended";
    this.#report("suspended");
  }

  /** Records that the session has ended. An expired session can still transition to `closed`. */
  ended(state: "expired" | "closed"): void {
    if (this.#state === "closed" || this.#state === state) return;
    this.#state = state;
    this.#report(state);
  }
}
