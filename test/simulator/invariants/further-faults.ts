import { type ClientStatus, lostHandshakeMs, servableSinceMs } from "./progress.ts";

/**
 * The promise in docs/guarantees.md: a client is served within 3 s, even behind one address, and its waits are
 * back to normal at most 8 s later.
 */
export const SINGLE_FAULT_AFTER_MS = 11_000;

/** Tells which faults began before a host's clients had got over the previous one. */
export class FurtherFaults {
  readonly #latest = new Map<string, ClientStatus>();
  readonly #stormMs: number;

  /** `stormMs` is the time that nodes with slow handshakes need to accept all clients again. */
  constructor(stormMs: number) {
    this.#stormMs = stormMs;
  }

  /** Returns the status with `isFurtherFault`. Call it for each host at each periodic check. */
  marked(status: ClientStatus): ClientStatus {
    const before = this.#latest.get(status.host);
    const isSameFault = before === undefined || before.faultMs === status.faultMs;
    const follows = (isBalanced: boolean): boolean => {
      if (before === undefined || before.faultMs === 0) return false;
      const sinceMs = servableSinceMs(before, isBalanced) ?? status.faultMs;
      return status.faultMs - sinceMs < SINGLE_FAULT_AFTER_MS + lostHandshakeMs(before, this.#stormMs);
    };
    const isFurtherFault = isSameFault
      ? before?.isFurtherFault
      : { direct: follows(false), balanced: follows(true) };
    const marked = { ...status, isFurtherFault };
    this.#latest.set(status.host, marked);
    return marked;
  }
}
