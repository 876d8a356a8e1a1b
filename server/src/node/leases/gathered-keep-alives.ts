import { bounds } from "../../bounds.js";

/**
 * Lets keepalives that come at about the same time go on in one turn of the event loop, where they share one
 * message to the leader and one confirmation of its leadership. These cost several times as much as the
 * keepalive itself.
 *
 * Invariant: each goes on exactly once, in the order of arrival, within `keepAlivesGatheredMs`. A lone one
 * goes on at once.
 */
export class GatheredKeepAlives {
  #waiting: (() => void)[] = [];
  /** Set for `keepAlivesGatheredMs` after any went on. */
  #timer: NodeJS.Timeout | undefined;

  add(goOn: () => void): void {
    this.#waiting.push(goOn);
    if (this.#timer === undefined) this.#due();
  }

  /** Lets those that wait go on now. */
  release(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
    for (const goOn of this.#waiting.splice(0)) goOn();
  }

  #due(): void {
    const due = this.#waiting;
    this.#waiting = [];
    this.#timer = due.length === 0 ? undefined : setTimeout(() => this.#due(), bounds.keepAlivesGatheredMs);
    for (const goOn of due) goOn();
  }
}
