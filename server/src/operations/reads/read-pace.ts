import { bounds } from "../../bounds.ts";
import { type Failure, readCancelled, stopping } from "../../node/failure.ts";
import type { Node } from "../../node/node.ts";
import { during } from "../../node/turn-shares.ts";
import type { Client } from "../origin.ts";

/** A potentially long-running read. */
interface PacedRead {
  readonly run: () => void;
  /** Called instead of `run` if the node stops first, or the client no longer waits. */
  readonly reject: (failure: Failure) => void;
  readonly client: Client | undefined;
}

/**
 * Runs potentially long reads, yielding to other work every few milliseconds. All reads that wait for one
 * read index become runnable in the same event-loop iteration, and a leader that ran thousands of them at
 * once would stop sending heartbeats.
 *
 * Reads whose clients have given up are skipped, so that an overloaded node can recover.
 *
 * Invariant: no read runs after the node has stopped. Its storage is closed by then, and a failed read would
 * be mistaken for corruption.
 */
export class ReadPace {
  readonly #afterApply: Node["afterApply"];
  readonly #waiting: PacedRead[] = [];
  /** Milliseconds spent on reads in this event-loop iteration. */
  #tookMs = 0;
  #isScheduled = false;
  #isStopped = false;

  /** `afterApply` defers a read until no entry is partly applied. */
  constructor(afterApply: Node["afterApply"] = (read) => read()) {
    this.#afterApply = afterApply;
  }

  /**
   * Runs a read now, or queues it behind the reads already waiting. If it cannot run, calls `reject` with the
   * reason.
   */
  run(run: () => void, reject: PacedRead["reject"], client?: Client): void {
    if (this.#isStopped) {
      reject(stopping);
      return;
    }
    const read = { run, reject, client };
    if (this.#tookMs >= bounds.readsTurnMs || this.#waiting.length > 0) this.#waiting.push(read);
    else this.#run(read);
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => this.#turn());
  }

  /** Schedules the next step of a long read for a later event-loop iteration. */
  runLater(read: () => void, reject: PacedRead["reject"], client?: Client): void {
    setImmediate(() => this.run(read, reject, client));
  }

  /** Called when the node stops. */
  stop(): void {
    this.#isStopped = true;
    for (const { reject } of this.#waiting.splice(0)) reject(stopping);
  }

  #run(read: PacedRead): void {
    if (read.client?.whenWritable === undefined) this.#runNow(read);
    else read.client.whenWritable(() => this.#runNow(read));
  }

  #runNow({ run, reject, client }: PacedRead): void {
    if (this.#isStopped || client?.isGone) {
      reject(this.#isStopped ? stopping : readCancelled);
      return;
    }
    this.#afterApply((failure) => {
      if (failure === undefined) this.#count(run);
      else reject(failure);
    });
  }

  #count(run: () => void): void {
    const beganMs = performance.now();
    during("reads", run);
    this.#tookMs += performance.now() - beganMs;
  }

  #turn(): void {
    this.#tookMs = 0;
    let started = 0;
    for (const read of this.#waiting) {
      if (this.#tookMs >= bounds.readsTurnMs) break;
      started += 1;
      this.#run(read);
    }
    this.#waiting.splice(0, started);
    this.#isScheduled = this.#waiting.length > 0;
    if (this.#isScheduled) setImmediate(() => this.#turn());
  }
}
