import type { Raft, ReadState } from "../../raft/index.ts";
import { nodeBounds } from "../bounds.ts";
import { type Failure, noQuorum, overloaded, stopping } from "../failure.ts";
import type { AppliedEntry, Part } from "../part.ts";

/** Called once: without an argument when this node's state is fresh enough to read. */
export type ReadCallback = (failure?: Failure) => void;

/** Called at most once, with the read index, as soon as it is known: it may not be applied yet. */
export type Confirmed = (index: number) => void;

interface ReadBatch {
  readonly callers: readonly ReadCallback[];
  /** Listeners that have not received the read index yet. */
  readonly listeners: Confirmed[];
  readonly startedAtMs: number;
  /** When the last attempt was made. */
  attemptedAtMs: number;
  /** The contexts of all attempts, oldest first. */
  readonly contexts: number[];
}

/** The dependencies of `Reads`. */
export interface ReadsParts {
  readonly raft: Pick<Raft, "readIndex" | "isDetached" | "isLed">;
  /**
   * The first ReadIndex request ID. It is random, so that responses meant for an earlier process match no
   * request.
   */
  readonly firstContext: number;
  /** Milliseconds after which an unanswered attempt is repeated. */
  readonly retryMs: number;
  /** Milliseconds after which a read fails with NO_QUORUM. */
  readonly giveUpMs: number;
}

/**
 * Linearizable reads. The reads of one event-loop iteration share one read index.
 *
 * Invariant: each attempt has a unique context, so its read index was determined after the reads began. The
 * response to any attempt serves them, because with high latency each response may arrive only after the next
 * attempt.
 */
export class Reads implements Part {
  readonly #parts: ReadsParts;
  #collected: ReadCallback[] = [];
  /** The collected reads that can use their read index before it is applied. */
  #urgent: { readonly done: ReadCallback; readonly confirmed: Confirmed }[] = [];
  /** Unanswered reads, by the context of each attempt. */
  readonly #attempts = new Map<number, ReadBatch>();
  /** Confirmed reads whose index is not applied yet, in no order: there are few. */
  #confirmed: { index: number; batch: ReadBatch }[] = [];
  #nextContext: number;
  #count = 0;

  constructor(parts: ReadsParts) {
    this.#parts = parts;
    this.#nextContext = parts.firstContext;
  }

  /**
   * Adds a read to the current batch. A keepalive's read is never rejected for overload, or its lease could
   * expire.
   */
  collect(done: ReadCallback, isKeepAlive = false, confirmed?: Confirmed): void {
    if (!isKeepAlive && this.#count >= nodeBounds.pendingReadsMax) {
      done(overloaded("pending reads of this node", nodeBounds.pendingReadsMax));
      return;
    }
    this.#count++;
    if (confirmed === undefined) this.#collected.push(done);
    else this.#urgent.push({ done, confirmed });
  }

  /** Requests one read index from Raft for all reads of this turn. */
  request(nowMs: number): void {
    if (this.#collected.length > 0) this.#request(this.#collected.splice(0), nowMs);
    else this.requestUrgent(nowMs);
  }

  /**
   * Like `request`, but only for reads with a `Confirmed` callback. The timeout of the others does not start
   * yet.
   */
  requestUrgent(nowMs: number): void {
    if (this.#urgent.length > 0) this.#request([], nowMs);
  }

  #request(others: readonly ReadCallback[], nowMs: number): void {
    const urgent = this.#urgent.splice(0);
    const context = this.#nextContext++;
    const contexts = [context];
    this.#attempts.set(context, {
      callers: urgent.map(({ done }) => done).concat(others),
      listeners: urgent.map(({ confirmed }) => confirmed),
      startedAtMs: nowMs,
      attemptedAtMs: nowMs,
      contexts,
    });
    this.#parts.raft.readIndex(context);
  }

  /**
   * Reports read indexes to the reads that have a `Confirmed` callback. It does not serve the reads, so
   * `receive` must be called afterwards.
   */
  reportIndexes(states: readonly ReadState[]): void {
    for (const { context, index } of states) {
      if (index === undefined) continue;
      for (const confirmed of this.#attempts.get(context)?.listeners.splice(0) ?? []) confirmed(index);
    }
  }

  /** Takes Raft's responses, and serves the reads that `appliedIndex` allows. */
  receive(states: readonly ReadState[], appliedIndex: number): void {
    for (const { context, index } of states) {
      const batch = this.#attempts.get(context);
      if (batch === undefined) continue;
      // Ignore the rejection of an earlier attempt: the latest attempt may reach a different leader.
      if (index === undefined && context !== batch.contexts.at(-1)) continue;
      this.#forget(batch);
      if (index === undefined) this.#finish(batch.callers, noQuorum);
      else if (index <= appliedIndex) this.#finish(batch.callers);
      else this.#confirmed.push({ index, batch });
    }
  }

  applied({ index: appliedIndex }: Pick<AppliedEntry, "index">): void {
    if (this.#confirmed.length === 0) return;
    const served = this.#confirmed.filter(({ index }) => index <= appliedIndex);
    if (served.length === 0) return;
    this.#confirmed = this.#confirmed.filter(({ index }) => index > appliedIndex);
    for (const { batch } of served) this.#finish(batch.callers);
  }

  installed(state: Pick<AppliedEntry, "index">): void {
    this.applied(state);
  }

  leaderChanged(): void {
    const { isDetached, isLed } = this.#parts.raft;
    if (isDetached) this.leaderUnreachable();
    // The previous leader may never answer.
    else if (isLed) this.#retryPending(performance.now(), 0);
  }

  /** Fails all reads now, rather than when they time out. */
  leaderUnreachable(): void {
    this.#failAll(noQuorum);
  }

  tick(nowMs: number): void {
    const { retryMs, giveUpMs } = this.#parts;
    const late = this.#confirmed.filter(({ batch }) => nowMs - batch.startedAtMs >= giveUpMs);
    if (late.length > 0) {
      this.#confirmed = this.#confirmed.filter(({ batch }) => nowMs - batch.startedAtMs < giveUpMs);
      for (const { batch } of late) this.#finish(batch.callers, noQuorum);
    }
    for (const batch of this.#unconfirmed) {
      if (nowMs - batch.startedAtMs < giveUpMs) continue;
      this.#forget(batch);
      this.#finish(batch.callers, noQuorum);
    }
    this.#retryPending(nowMs, retryMs);
  }

  /** Repeats the unanswered attempts that were made at least `agoMs` ago. */
  #retryPending(nowMs: number, agoMs: number): void {
    const again: number[] = [];
    for (const batch of this.#unconfirmed) {
      if (nowMs - batch.attemptedAtMs < agoMs) continue;
      const retryContext = this.#nextContext++;
      batch.attemptedAtMs = nowMs;
      batch.contexts.push(retryContext);
      this.#attempts.set(retryContext, batch);
      again.push(retryContext);
    }
    for (const context of again) this.#parts.raft.readIndex(context);
  }

  get #unconfirmed(): ReadonlySet<ReadBatch> {
    return new Set(this.#attempts.values());
  }

  #forget({ contexts }: ReadBatch): void {
    for (const context of contexts) this.#attempts.delete(context);
  }

  stop(): void {
    this.#failAll(stopping, Number.POSITIVE_INFINITY);
  }

  /** Fails all reads, `atOnce` of them in each turn of the event loop. */
  #failAll(failure: Failure, atOnce: number = nodeBounds.failedAtOnceMax): void {
    const batches = [
      ...this.#unconfirmed,
      ...this.#confirmed.map(({ batch }) => batch),
      { callers: this.#collected },
      { callers: this.#urgent.splice(0).map(({ done }) => done) },
    ];
    this.#attempts.clear();
    this.#confirmed = [];
    this.#collected = [];
    this.#failSome(
      batches.flatMap(({ callers }) => callers),
      failure,
      atOnce,
    );
  }

  #failSome(callers: readonly ReadCallback[], failure: Failure, atOnce: number): void {
    this.#finish(callers.slice(0, atOnce), failure);
    if (callers.length > atOnce) setImmediate(() => this.#failSome(callers.slice(atOnce), failure, atOnce));
  }

  #finish(callers: readonly ReadCallback[], failure?: Failure): void {
    this.#count -= callers.length;
    for (const done of callers) done(failure);
  }
}
