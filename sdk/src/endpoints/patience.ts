import { bounds } from "../bounds.ts";
import { elapsedMs } from "../process/elapsed.ts";
import { USUAL_FAILOVER_MS } from "./waits.ts";

/**
 * The factor by which a client lengthens its waits for a node (`waitsFor`).
 *
 * A client cannot tell a hung node from a slow one, and whatever it tries next is more work for a slow
 * cluster. So it treats the first timeout as a fault, and each further one as a sign of load, which doubles
 * all its waits, as in TCP. They return to normal once it has been served for a while.
 *
 * Invariant: the slower the nodes are, the less often the client repeats anything.
 */
export class Patience {
  /** The factor since the latest timeout; undefined if there has been none. */
  #factor: number | undefined;
  /** When the incident's first timeout and its latest occurred. */
  #beganAtMs = Number.NEGATIVE_INFINITY;
  #timedOutAtMs = Number.NEGATIVE_INFINITY;
  /** When the client was first served after its latest timeout. */
  #servedAtMs: number | undefined;
  #hasMetSlowNode = false;

  /**
   * Whether a node has responded late since the latest incident began. Nodes that are down or have no quorum
   * cause timeouts too, but no late responses. A link that is cut for a moment passes for a slow node.
   */
  get hasMetSlowNode(): boolean {
    return this.#hasMetSlowNode;
  }

  /** Called when a node has responded late, but before a failover. */
  respondedLate(): void {
    this.#hasMetSlowNode = true;
  }

  /**
   * Called when a wait or a round that began at `sinceMs` has achieved nothing. Those that overlap count
   * once, and so do those in quick succession, since a round of refused dials takes no time.
   */
  timedOut(sinceMs: number): void {
    const nowMs = performance.now();
    this.wasNeeded(sinceMs);
    const previousAgoMs = elapsedMs(this.#timedOutAtMs);
    if (previousAgoMs < Math.max(nowMs - sinceMs, this.#intervalMinMs)) return;
    const before = this.#factorAt(sinceMs);
    if (before === undefined) {
      this.#beganAtMs = nowMs;
      this.#hasMetSlowNode = false;
    }
    this.#factor = before === undefined ? 1 : Math.min(2 * before, bounds.patienceMax);
    this.#timedOutAtMs = nowMs;
    this.#servedAtMs = undefined;
  }

  /** Called for each response that a user of a connection wanted. */
  served(nowMs: number): void {
    if (this.#factor === undefined || this.#servedAtMs !== undefined) return;
    this.#factor = Math.min(this.#factor, bounds.servedPatienceMax);
    this.#servedAtMs = nowMs;
  }

  /** Called when the client has been kept waiting since `sinceMs`. The quiet period starts again. */
  wasNeeded(sinceMs = performance.now()): void {
    const isRunning = this.#servedAtMs !== undefined && this.#factorAt(sinceMs) !== undefined;
    if (isRunning) this.#servedAtMs = performance.now();
  }

  /**
   * Returns the factor for a stream or connection that has been idle since `idleSinceMs`. If that is before
   * the first timeout, the same fault may have hit it, so it gets the usual waits.
   */
  factorFor(idleSinceMs: number): number {
    return idleSinceMs < this.#beganAtMs ? 1 : this.factor;
  }

  /** The factor of all waits. It depends on the clock, because an idle client has no further responses. */
  get factor(): number {
    return this.#factorAt(performance.now()) ?? 1;
  }

  /** The longest waits are for a cluster that has served nobody for as long as they take. */
  get #intervalMinMs(): number {
    const { factor } = this;
    return factor * (factor < bounds.servedPatienceMax ? bounds.dialHeadStartMs : USUAL_FAILOVER_MS);
  }

  /** Returns undefined after a quiet period, which is at least as long as a failover from a silent node takes. */
  #factorAt(atMs: number): number | undefined {
    if (this.#factor === undefined || this.#servedAtMs === undefined) return this.#factor;
    const quietMs = Math.max(bounds.quietMs, this.#factor * USUAL_FAILOVER_MS);
    return atMs - this.#servedAtMs >= quietMs ? undefined : this.#factor;
  }
}
