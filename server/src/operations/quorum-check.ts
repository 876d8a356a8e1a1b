import { type Failure, noQuorum, stopping } from "../node/failure.ts";
import type { Node } from "../node/node.ts";
import { operationBounds } from "./bounds.ts";
import { errorOf } from "./errors.ts";
import type { Client } from "./origin.ts";

/** Milliseconds for which a confirmation also serves later callers: a fifth of the SDK's ping timeout. */
const SHARED_MS = 100;
/** Milliseconds for which a new term counts as a confirmation: the SDK's pause after a rejected ping. */
const NEW_TERM_MS = 250;

type CheckedNode = Pick<Node, "read" | "freshness" | "onLeadershipChange" | "onStop"> & {
  readonly status: { readonly term: number };
};

/**
 * Confirms for heartbeats and pings that this node can serve linearizable reads. Callers share confirmations,
 * so any number of them causes at most one read in each `SHARED_MS`.
 *
 * A new term also confirms them. Pre-vote makes it a proof that a majority is electing a leader, and clients
 * that left this node now would only delay that.
 */
export class QuorumCheck {
  readonly #node: CheckedNode;
  #sharedCheck: { readonly untilMs: number; readonly result: Promise<void> } | undefined;
  readonly #pending = new Set<() => void>();
  #isListening = false;
  #heldCount = 0;
  /** The held pings whose first read has failed. */
  readonly #sleepers = new Set<(failure?: Failure) => void>();
  #isWakeRequested = false;

  constructor(node: CheckedNode) {
    this.#node = node;
  }

  /** Rejects with the error that a linearizable read would get, except that overload is no failure. */
  confirm(): Promise<void> {
    if (!this.#isListening) this.#listen();
    const nowMs = performance.now();
    if (this.#sharedCheck === undefined || nowMs >= this.#sharedCheck.untilMs) {
      const result = new Promise<void>((resolve, reject) => {
        this.#pending.add(resolve);
        this.#node.read((failure) => {
          this.#pending.delete(resolve);
          if (failure === undefined) resolve();
          else reject(errorOf(failure));
        }, true);
      });
      this.#sharedCheck = { untilMs: nowMs + SHARED_MS, result };
    }
    return this.#sharedCheck.result;
  }

  /**
   * Resolves as soon as the node can serve a linearizable read, so that a client need not poll. Rejects with
   * the read's error after `holdMs`, or once the client no longer waits.
   */
  async waitForQuorum(holdMs: number, client: Pick<Client, "onEnd">): Promise<void> {
    if (this.#heldCount >= operationBounds.heldPingsMax) return await this.confirm();
    const untilMs = performance.now() + Math.min(holdMs, operationBounds.quorumHoldMaxMs);
    this.#heldCount += 1;
    let failure = await new Promise<Failure | undefined>((resolve) => this.#node.read(resolve, true));
    if (failure?.code === "NO_QUORUM") failure = await this.#sleep(untilMs - performance.now(), client);
    this.#heldCount -= 1;
    if (failure !== undefined) throw errorOf(failure);
  }

  /** Waits for a read to succeed. The node repeats one read for all sleepers, and only while it has a leader. */
  #sleep(waitMs: number, client: Pick<Client, "onEnd">): Promise<Failure | undefined> {
    if (!this.#isWakeRequested) {
      this.#isWakeRequested = true;
      this.#node.freshness.afterNextRead(() => {
        this.#isWakeRequested = false;
        for (const wake of this.#sleepers) wake();
      });
    }
    return new Promise((resolve) => {
      const wake = (failure?: Failure): void => {
        this.#sleepers.delete(wake);
        clearTimeout(timer);
        forgetStop();
        resolve(failure);
      };
      const timer = setTimeout(wake, Math.max(0, waitMs), noQuorum);
      const forgetStop = this.#node.onStop(() => wake(stopping));
      this.#sleepers.add(wake);
      client.onEnd?.(() => wake(noQuorum));
    });
  }

  #listen(): void {
    this.#isListening = true;
    let { term } = this.#node.status;
    this.#node.onLeadershipChange(() => {
      if (this.#node.status.term === term) return;
      term = this.#node.status.term;
      this.#sharedCheck = { untilMs: performance.now() + NEW_TERM_MS, result: Promise.resolve() };
      for (const resolve of this.#pending) resolve();
    });
  }
}
