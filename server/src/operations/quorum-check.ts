import type { Node } from "../node/node.js";
import { errorOf } from "./errors.js";

/** Milliseconds for which a confirmation also serves later callers: a fifth of the SDK's ping timeout. */
const SHARED_MS = 100;

/**
 * Confirms for pings that this node can serve linearizable reads. Callers share confirmations, so any number
 * of pings causes at most one read in each `SHARED_MS`.
 */
export class QuorumCheck {
  readonly #node: Pick<Node, "read">;
  #latest: { readonly startedAtMs: number; readonly result: Promise<void> } | undefined;

  constructor(node: Pick<Node, "read">) {
    this.#node = node;
  }

  /** Rejects with the error that a linearizable read would get, except that overload is no failure. */
  confirm(): Promise<void> {
    const nowMs = performance.now();
    if (this.#latest === undefined || nowMs - this.#latest.startedAtMs >= SHARED_MS) {
      const result = new Promise<void>((resolve, reject) => {
        this.#node.read((failure) => (failure === undefined ? resolve() : reject(errorOf(failure))), true);
      });
      this.#latest = { startedAtMs: nowMs, result };
    }
    return this.#latest.result;
  }
}
