import type { ClientEvent } from "../observation.ts";
import type { OwnershipQueues } from "./ownership-queue.ts";
import type { QueueEntries } from "./queue-entries.ts";
import { violated } from "./violation.ts";

type LockEvent = Extract<ClientEvent, { attempt: number }>;

/**
 * Maximum milliseconds for a settled cluster to notify a lock waiter that its entry was deleted, including
 * the time to restore its watch.
 */
const NOTIFY_MS_MAX = 6_000;

/**
 * Maximum milliseconds for which a queue entry may remain in a settled cluster after a cancellation or
 * release. The SDK deletes it in the background.
 */
const LEFT_MS_MAX = 6_000;

interface Attempt {
  readonly client: string;
  readonly path: string;
  /** When the attempt ended; undefined while the client is waiting for or holding the lock. */
  endedMs: number | undefined;
  granted: boolean;
}

/**
 * MUTEX, for waiters: no client keeps waiting after its entry is deleted, or for a lock that it already owns.
 * A client that cancels, releases, or is notified of a possible loss leaves no entry behind to block the
 * others.
 */
export class LockWaits {
  readonly #queues: OwnershipQueues;
  readonly #entries: QueueEntries;
  readonly #attempts = new Map<number, Attempt>();
  #fenced = 0;

  constructor(queues: OwnershipQueues, entries: QueueEntries) {
    this.#queues = queues;
    this.#entries = entries;
  }

  /** Number of lock waits that ended because the waiter's queue entry was deleted. */
  get fenced(): number {
    return this.#fenced;
  }

  event(event: LockEvent): void {
    const { attempt, client, path, trueMs } = event;
    if (event.kind === "lockWaiting") {
      this.#attempts.set(attempt, { client, path, endedMs: undefined, granted: false });
      return;
    }
    const known = this.#attempts.get(attempt);
    if (known === undefined) return;
    if (event.kind === "lockGranted") known.granted = true;
    if (event.kind === "lockFailed" || event.kind === "lockReleased") known.endedMs = trueMs;
    if (event.kind === "lockLost") known.endedMs ??= trueMs;
    if (event.kind === "lockFailed" && !known.granted && event.code === "FENCED") this.#fenced += 1;
  }

  /**
   * Records that a client died or is permanently cut off, so it can neither be notified nor delete its
   * entries.
   */
  outOfReach(client: string): void {
    for (const [attempt, known] of this.#attempts)
      if (known.client === client) this.#attempts.delete(attempt);
  }

  /** Checks for stuck waiters and leftover entries at the end of a run. */
  finish(settledMs: number, trueMs: number): void {
    for (const [attempt, { client, path, endedMs, granted }] of this.#attempts) {
      const entry = this.#entries.entryOf(attempt);
      if (entry === undefined) continue;
      const { goneMs } = entry;
      const details = { attempt, client, ...entry, endedMs, settledMs, trueMs };
      if (goneMs !== undefined) {
        if (granted || endedMs !== undefined || trueMs <= Math.max(goneMs, settledMs) + NOTIFY_MS_MAX)
          continue;
        violated("MUTEX", `${path}: ${client} waits, and its entry ${entry.key} is gone`, details);
      }
      if (endedMs === undefined && !granted) {
        const sinceMs = this.#queues.owner(path, entry.token)?.sinceMs;
        if (sinceMs === undefined || trueMs <= Math.max(sinceMs, settledMs) + NOTIFY_MS_MAX) continue;
        violated("MUTEX", `${path}: ${client} waits for what it owns under token ${entry.token}`, details);
      }
      if (endedMs === undefined || entry.rewritten) continue;
      if (trueMs <= Math.max(endedMs, settledMs) + LEFT_MS_MAX) continue;
      violated("MUTEX", `${path}: ${client} left its entry ${entry.key} behind`, details);
    }
  }
}
