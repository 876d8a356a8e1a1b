import type { ClientEvent } from "../observation.ts";
import type { OwnershipQueues } from "./ownership-queue.ts";
import { violated } from "./violation.ts";

type LockEvent = Extract<ClientEvent, { attempt: number }>;
type Granted = Extract<LockEvent, { kind: "lockGranted" }>;
type Proclaimed = Extract<LockEvent, { kind: "proclaimed" }>;

/**
 * Maximum milliseconds for a settled cluster to notify a client of a lost lock, including the time to restore
 * its watch.
 */
const NOTIFY_MS_MAX = 6_000;

/**
 * The MUTEX invariant. A client that is granted a lock was its owner in the log, with the granted token, at
 * some moment during its wait. No token is granted twice. The log has one owner at a time, with increasing
 * tokens (see OwnershipQueues). A running client is notified when it loses ownership, and a former leader's
 * token cannot publish an election value.
 */
export class MutualExclusion {
  readonly #queues: OwnershipQueues;
  readonly #waitingSinceMs = new Map<number, number>();
  readonly #grantedTo = new Map<string, number>();
  // The locks that clients still believe they hold, by attempt.
  readonly #held = new Map<number, Granted>();
  readonly #appliedMs: (revision: number) => number | undefined;

  /** `appliedMs` returns when a revision was first applied. */
  constructor(queues: OwnershipQueues, appliedMs: (revision: number) => number | undefined) {
    this.#queues = queues;
    this.#appliedMs = appliedMs;
  }

  #proclamations = 0;

  /** Number of values that election leaders published with `proclaim`. */
  get proclamations(): number {
    return this.#proclamations;
  }

  /** Number of locks granted. */
  get granted(): number {
    return this.#grantedTo.size;
  }

  event(event: LockEvent): void {
    switch (event.kind) {
      case "lockWaiting":
        this.#queues.follow(event.path, event.trueMs);
        this.#waitingSinceMs.set(event.attempt, event.trueMs);
        return;
      case "lockGranted":
        this.#granted(event);
        return;
      case "proclaimed":
        this.#proclaimed(event);
        return;
      case "lockLost":
      case "lockReleased":
      case "lockFailed":
        this.#held.delete(event.attempt);
        return;
    }
  }

  /** Records that a client died or is permanently cut off, so it can no longer be notified. */
  outOfReach(client: string): void {
    for (const [attempt, held] of this.#held) if (held.client === client) this.#held.delete(attempt);
  }

  /** Checks at the end of a run that every running client that lost a lock was notified. */
  finish(settledMs: number, trueMs: number): void {
    for (const { client, path, token } of this.#held.values()) {
      const untilMs = this.#queues.owner(path, token)?.untilMs;
      if (untilMs === undefined || trueMs <= Math.max(untilMs, settledMs) + NOTIFY_MS_MAX) continue;
      violated("MUTEX", `${path}: ${client} lost it under token ${token} and was never told`, {
        client,
        path,
        token,
        untilMs,
        trueMs,
      });
    }
  }

  #proclaimed({ client, path, token, sentMs, trueMs }: Proclaimed): void {
    this.#proclamations += 1;
    const owner = this.#queues.owner(path, token);
    if (owner !== undefined && (owner.untilMs ?? trueMs) >= sentMs) return;
    violated("MUTEX", `${path}: ${client} announced a value under token ${token}, which it did not own`, {
      client,
      path,
      token,
      sentMs,
      trueMs,
      ...owner,
    });
  }

  #granted(granted: Granted): void {
    const { attempt, client, path, token } = granted;
    const details = { client, path, token, attempt };
    const sinceMs = this.#waitingSinceMs.get(attempt) ?? 0;
    const owner = this.#queues.owner(path, token);
    if (owner === undefined) violated("MUTEX", `${path}: nobody ever owned it under token ${token}`, details);
    const queuedMs = this.#appliedMs(token) ?? 0;
    if (queuedMs < sinceMs || (owner.untilMs ?? sinceMs) < sinceMs) {
      violated("MUTEX", `${path}: token ${token} is of before the wait for it`, {
        ...details,
        waitingSinceMs: sinceMs,
        queuedMs,
        ...owner,
      });
    }
    const name = `${token} ${path}`;
    const other = this.#grantedTo.get(name);
    if (other !== undefined) {
      violated("MUTEX", `${path}: token ${token} was granted twice`, { ...details, other });
    }
    this.#grantedTo.set(name, attempt);
    this.#held.set(attempt, granted);
  }
}
