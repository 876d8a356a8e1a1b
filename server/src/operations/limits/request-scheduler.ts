import { bounds } from "../../bounds.ts";
import { type Failure, readCancelled, stopping } from "../../node/failure.ts";
import { operationBounds } from "../bounds.ts";
import type { Client, WriteBacklog } from "../origin.ts";
import { FairQueue } from "./fair-queue.ts";

/** Reads do not wait for the log, so they queue apart from writes. */
export type RequestKind = "read" | "write";

/** Starts a request, or ends it with a failure. Called once, and must not throw. */
export type Start = (failure?: Failure) => void;

type QueuedClient = Pick<Client, "address" | "isGone" | "backlog">;

interface Queued {
  readonly client: QueuedClient;
  readonly bytes: number;
  readonly sinceMs: number;
  readonly backlog: WriteBacklog | undefined;
  readonly start: Start;
}

/** The work of rejecting a request, relative to serving it. */
const REJECTION_COST = 1 / 8;

/** Share of `queuedBytesMax` at which session streams pause. The rest is for requests that cannot wait. */
const BACKPRESSURE_SHARE = 1 / 4;

const shedding: Failure = {
  kind: "failure",
  code: "OVERLOADED",
  message: "this node is overloaded and could not start the request in time: retry after a delay",
};

/**
 * Decides when ordinary requests start. Keepalives, session handshakes, watches and administration bypass it.
 *
 * Invariant: whatever load is offered, a keepalive waits behind at most `requestsPerTurnMax` requests in each
 * turn of the event loop, and behind about `proposedCostMax` writes of each node in the log. The rest waits
 * here, where connections are served round-robin, and is rejected after `queuedMsMax`.
 *
 * Invariant: the writes of one connection start in the order of their arrival. Shedding one write of a
 * session stream would let later ones overtake its retry, so such a stream is slowed down instead.
 */
export class RequestScheduler {
  readonly #queues = { read: new FairQueue<Queued>(), write: new FairQueue<Queued>() };
  #queuedBytes = 0;
  /** The number of requests that may still start in this event-loop iteration. */
  #allowance: number = operationBounds.requestsPerTurnMax;
  #proposedCost = 0;
  /** The cost of those proposed writes that mostly read stored values. */
  #storedCost = 0;
  readonly #clock = { queueMs: 0, readAtMs: performance.now() };
  /**
   * Number of connections accepted since requests were last started, and whether one was accepted in this
   * event-loop iteration.
   */
  #accepted = 0;
  #isAccepting = false;
  #isScheduled = false;
  #shed = 0;

  /** Number of queued requests. */
  get queued(): number {
    return this.#queues.read.size + this.#queues.write.size;
  }

  /** Requests rejected so far because the node was overloaded. */
  get shed(): number {
    return this.#shed;
  }

  /** Whether a request may start immediately. If not, it must be queued. */
  admits(kind: RequestKind): boolean {
    if (this.#queues[kind].size > 0 || !this.#canStart(kind)) return false;
    this.#allowance -= 1;
    return true;
  }

  /** Queues a request that holds `bytes` of memory. */
  queue(kind: RequestKind, client: QueuedClient, bytes: number, start: Start): void {
    const nowMs = this.#queueTimeMs();
    const waitedMs = nowMs - (this.#queues[kind].oldestOf(client.address)?.sinceMs ?? nowMs);
    const isLate = waitedMs >= operationBounds.queuedMsMax / 2 && backlogOf(kind, client) === undefined;
    if (isLate || this.#queuedBytes >= operationBounds.queuedBytesMax) {
      this.#schedule();
      this.#shed += 1;
      start(shedding);
    } else this.append(kind, client, bytes, start, nowMs);
  }

  /**
   * Appends a request to its connection's queue, regardless of the queue's length. The caller must limit the
   * number of requests.
   */
  append(
    kind: RequestKind,
    client: QueuedClient,
    bytes: number,
    start: Start,
    sinceMs = this.#queueTimeMs(),
  ): void {
    this.#schedule();
    const held = bytes + operationBounds.queuedOverheadBytes;
    this.#queuedBytes += held;
    const backlog = backlogOf(kind, client);
    this.#queues[kind].add(client.address, { client, bytes: held, sinceMs, backlog, start });
    backlog?.added(held, this.#queuedBytes >= operationBounds.queuedBytesMax * BACKPRESSURE_SHARE);
  }

  /** Records that a write was proposed. The caller must call `settled` when it completes. */
  proposed(cost: number, isMostlyStored = false): void {
    if (isMostlyStored) this.#addStoredCost(cost);
    this.#proposedCost += cost;
  }

  settled(cost: number, isMostlyStored = false): void {
    if (isMostlyStored) this.#addStoredCost(-cost);
    this.#proposedCost -= cost;
    if (this.#queues.write.size > 0) this.#schedule();
  }

  /**
   * Called when a client connects. Node.js accepts one connection per event-loop iteration, so requests are
   * paused while connections keep arriving. That keeps iterations short and drains the listen queue.
   */
  connectionAccepted(): void {
    this.#accepted += 1;
    this.#isAccepting = true;
    this.#allowance = 0;
    this.#schedule();
  }

  stop(): void {
    for (const queue of Object.values(this.#queues)) while (queue.size > 0) this.#take(queue, stopping);
  }

  #addStoredCost(cost: number): void {
    this.#queueTimeMs();
    this.#storedCost += cost;
  }

  /**
   * The clock for queue timeouts. It runs slower while writes that read many stored values use up the
   * proposal budget, since even a few requests then take seconds without the node being overloaded.
   */
  #queueTimeMs(): number {
    const nowMs = performance.now();
    const isSlow = this.#storedCost >= bounds.proposedCostMax / 2;
    this.#clock.queueMs +=
      (nowMs - this.#clock.readAtMs) *
      (isSlow ? operationBounds.queuedMsMax / operationBounds.queuedBehindValuesMsMax : 1);
    this.#clock.readAtMs = nowMs;
    return this.#clock.queueMs;
  }

  #canStart(kind: RequestKind): boolean {
    return this.#allowance > 0 && (kind === "read" || this.#proposedCost < bounds.proposedCostMax);
  }

  #schedule(): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    setImmediate(() => {
      this.#isScheduled = false;
      this.#turn();
    });
  }

  #turn(): void {
    // Requests pause while connections are accepted. They resume after a number of connections that is
    // proportional to the waiting requests, so a flood of connections cannot starve them.
    const due = Math.min(this.queued, operationBounds.requestsPerTurnMax);
    const keepsPausing = this.#isAccepting && this.#accepted * operationBounds.requestsPerConnection < due;
    this.#isAccepting = false;
    if (keepsPausing) {
      this.#schedule();
      return;
    }
    this.#accepted = 0;
    this.#allowance = operationBounds.requestsPerTurnMax;
    const nowMs = this.#queueTimeMs();
    for (let hasServed = true; hasServed;) {
      const hasWritten = this.#serve("write", nowMs);
      hasServed = this.#serve("read", nowMs) || hasWritten;
    }
    if (this.#allowance <= 0) this.#schedule();
  }

  /** Starts or rejects the next request of a kind. Returns false if it can do neither. */
  #serve(kind: RequestKind, nowMs: number): boolean {
    const queue = this.#queues[kind];
    const { next } = queue;
    if (next === undefined || this.#allowance <= 0) return false;
    const canShed = next.backlog === undefined || next.client.isGone;
    const isLate = canShed && nowMs - next.sinceMs >= operationBounds.queuedMsMax;
    if (!isLate && !this.#canStart(kind)) return false;
    this.#allowance -= isLate ? REJECTION_COST : 1;
    if (isLate) this.#shed += 1;
    // Only reads are dropped when their client disconnects. A queued write proceeds, just like one already in
    // the log.
    const isDropped = kind === "read" && next.client.isGone;
    this.#take(queue, isLate ? shedding : isDropped ? readCancelled : undefined);
    return true;
  }

  #take(queue: FairQueue<Queued>, failure: Failure | undefined): void {
    const request = queue.take();
    this.#queuedBytes -= request?.bytes ?? 0;
    request?.start(failure);
    request?.backlog?.removed(request.bytes, this.#clock.queueMs - request.sinceMs);
  }
}

function backlogOf(kind: RequestKind, client: QueuedClient): WriteBacklog | undefined {
  return kind === "write" ? client.backlog : undefined;
}
