import type { HardState, LogEntry, LogPosition } from "./entry.ts";
import type { Outgoing } from "./message.ts";

/**
 * The work that Raft asks for. The driver must: send `messages`; make `persist` durable and report it with
 * `persisted()`; only then send `afterPersist`; apply `committed` and report it with `applied()`.
 *
 * A driver may take further Readys while the disk is still writing. For safety, it must then write each
 * `persist` in the order taken, and send the `afterPersist` of a Ready only when its own `persist` AND those
 * of ALL earlier Readys are durable, even if its own is undefined. `committed` is applied in the order taken;
 * its entries are already durable, so it need not wait. A `heartbeatResult` promises only the term, so it
 * need wait only for the hard states.
 */
export interface Ready {
  /** May be sent before anything is persisted: a leader's appends and heartbeats, reads. */
  readonly messages: readonly Outgoing[];
  readonly persist: Persist | undefined;
  /**
   * Messages that promise durable state, such as votes and acknowledgements: send them only once this Ready's
   * `persist` and those of all earlier Readys are durable.
   */
  readonly afterPersist: readonly Outgoing[];
  /** Committed entries to apply, in order. */
  readonly committed: readonly LogEntry[];
  /** Reads that may be served once their index is applied. */
  readonly reads: readonly ReadState[];
  /**
   * Followers that need entries which the log no longer holds: send them a snapshot, then call
   * reportSnapshot(). Send it with the `term` of this Ready, not with the node's term at the time of sending:
   * another node may lead by then.
   */
  readonly snapshotsTo: readonly number[];
  /** The node's term when this Ready was created. */
  readonly term: number;
}

export interface Persist {
  /** Present when term or vote changed. */
  readonly hardState: HardState | undefined;
  /** Entries to write. They replace everything in the log from the first one's index on. */
  readonly entries: readonly LogEntry[];
  /** A received snapshot that replaces the log and the state. Install it before writing `entries`. */
  readonly snapshot: LogPosition | undefined;
}

/** The outcome of readIndex(). */
export interface ReadState {
  readonly context: number;
  /** Serve the read once this index is applied; undefined when leadership could not be confirmed. */
  readonly index: number | undefined;
}
