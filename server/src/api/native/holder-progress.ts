import { apiBounds } from "../bounds.ts";

/** The watch of a lock holder. */
export interface HolderWatch {
  sendProgress(revision: number): void;
}

/**
 * Withholds the progress notifications of lock holders while this node is not current. Holders get no
 * heartbeats, so they stay on a node for as long as it sends progress, however late its events are.
 *
 * Invariant: a notification is sent only within `holderProgressAgeMs` of the start of a successful quorum
 * check. All watches share the checks, and none runs while no notification is due.
 */
export class HolderProgress {
  readonly #confirmQuorum: () => Promise<void>;
  /** The latest revision of each watch whose notification is withheld. */
  readonly #withheld = new Map<HolderWatch, number>();
  #currentUntilMs = Number.NEGATIVE_INFINITY;
  #timer: NodeJS.Timeout | undefined;

  constructor(confirmQuorum: () => Promise<void>) {
    this.#confirmQuorum = confirmQuorum;
  }

  /** Sends a notification as soon as the node is known to be current. */
  send(watch: HolderWatch, revision: number): void {
    if (performance.now() < this.#currentUntilMs) {
      watch.sendProgress(revision);
      return;
    }
    this.#withheld.set(watch, revision);
    if (this.#timer === undefined) this.#check();
  }

  /** Drops a withheld notification, which must not follow later events or the end of its watch. */
  forget(watch: HolderWatch): void {
    this.#withheld.delete(watch);
  }

  #check(): void {
    this.#timer = undefined;
    if (this.#withheld.size === 0) return;
    this.#timer = setTimeout(() => this.#check(), apiBounds.holderProgressRetryMs).unref();
    const untilMs = performance.now() + apiBounds.holderProgressAgeMs;
    this.#confirmQuorum().then(
      () => this.#confirmed(untilMs),
      // The timer checks again.
      () => undefined,
    );
  }

  #confirmed(untilMs: number): void {
    // A node with a steady lag completes every check, but late.
    if (performance.now() >= untilMs) return;
    this.#currentUntilMs = Math.max(this.#currentUntilMs, untilMs);
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const [watch, revision] of this.#withheld) watch.sendProgress(revision);
    this.#withheld.clear();
  }
}
