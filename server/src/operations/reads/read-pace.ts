import { bounds } from "../../bounds.js";
import { type Failure, stopping, unawaited } from "../../node/failure.js";
import type { Node } from "../../node/node.js";
import { during } from "../../node/turn-shares.js";
import type { Client } from "../origin.js";

/** A read that may take long. */
interface PacedRead {
  readonly make: () => void;
  /** Called instead of `make` if the node stops first, or the client no longer waits. */
  readonly refuse: (failure: Failure) => void;
  readonly client: Client | undefined;
}

/**
 * Runs reads that may take long, and yields to other work every few milliseconds. All reads that wait for one
 * read index become due in the same turn of the event loop, and a leader that ran thousands of lists in it
 * would be silent until they are done.
 *
 * A read whose client has given up is not run when its turn comes: otherwise an overloaded node would fall
 * further and further behind.
 *
 * Invariant: no read runs once the node has stopped. Its history is closed by then, and a failed read would
 * be taken for damaged data.
 */
export class ReadPace {
  readonly #afterApply: Node["afterApply"];
  readonly #waiting: PacedRead[] = [];
  /** Milliseconds that reads took in this turn. */
  #tookMs = 0;
  #isScheduled = false;
  #isOver = false;

  /** `afterApply` makes a read of the state once no entry is applied in part. */
  constructor(afterApply: Node["afterApply"] = (read) => read()) {
    this.#afterApply = afterApply;
  }

  /**
   * Runs a read now, or in a later turn after those that wait already; or calls `refuse` with the reason why
   * it is not run.
   */
  make(make: () => void, refuse: PacedRead["refuse"], client?: Client): void {
    if (this.#isOver) {
      refuse(stopping);
      return;
    }
    const read = { make, refuse, client };
    if (this.#tookMs >= bounds.readsTurnMs || this.#waiting.length > 0) this.#waiting.push(read);
    else this.#make(read);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => this.#turn());
  }

  /** Runs a part of a longer read in a later turn. */
  makeLater(read: () => void, refuse: PacedRead["refuse"], client?: Client): void {
    setImmediate(() => this.make(read, refuse, client));
  }

  /** The node stops. */
  stop(): void {
    this.#isOver = true;
    for (const { refuse } of this.#waiting.splice(0)) refuse(stopping);
  }

  #make(read: PacedRead): void {
    if (read.client === undefined) this.#makeNow(read);
    else read.client.whenWritable(() => this.#makeNow(read));
  }

  #makeNow({ make, refuse, client }: PacedRead): void {
    if (this.#isOver || client?.isGone) {
      refuse(this.#isOver ? stopping : unawaited);
      return;
    }
    this.#afterApply((failure) => {
      if (failure === undefined) this.#count(make);
      else refuse(failure);
    });
  }

  #count(make: () => void): void {
    const beganMs = performance.now();
    during("reads", make);
    this.#tookMs += performance.now() - beganMs;
  }

  #turn(): void {
    this.#tookMs = 0;
    let made = 0;
    for (const read of this.#waiting) {
      if (this.#tookMs >= bounds.readsTurnMs) break;
      made += 1;
      this.#make(read);
    }
    this.#waiting.splice(0, made);
    this.#isScheduled = this.#waiting.length > 0;
    if (this.#isScheduled) setImmediate(() => this.#turn());
  }
}
