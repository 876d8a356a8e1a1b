import { bounds } from "../../bounds.ts";
import { type Change, type Key, StoredEntry } from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";
import { inRange, type KeyRange } from "./range-watches.ts";

/** Which changes are delivered, and how. */
interface WatchDelivery {
  readonly previous: boolean;
  readonly puts: boolean;
  readonly deletes: boolean;
  readonly progress: boolean;
}

/** A watch of one key, or of a subtree of paths. */
export interface PathWatchSpec extends WatchDelivery {
  readonly kind: "path";
  /** The key, or with `recursive` the root of the subtree; "" is the root of all paths. */
  readonly key: Key;
  readonly recursive: boolean;
}

/**
 * A watch of a range of keys, whether they are paths or not. With "" as `key` and no `end`, the range is all
 * keys.
 */
export interface RangeWatchSpec extends WatchDelivery, KeyRange {
  readonly kind: "range";
}

/** What is watched and how. */
export type WatchSpec = PathWatchSpec | RangeWatchSpec;

export type WatchEndCode = "COMPACTED" | "UNAVAILABLE" | "NO_QUORUM" | "CANCELLED";

/** The receiver of a watch's events. */
export interface WatchSink {
  /** Whether its client reads too slowly to be sent more. */
  readonly blocked: boolean;
  /** Whether the watch stays open while the node has no leader. It continues when the node catches up. */
  readonly outlivesLeader?: boolean;
  /**
   * Delivers up to about `bounds.watchReplyBytesMax` bytes of changes, which complete the watch up to
   * `revision`. If `more` is set, the changes all belong to the following revision, whose `remaining` changes
   * follow in the next calls.
   */
  events(changes: readonly Change[], revision: number, more: boolean, remaining: number): void;
  progress(revision: number): void;
  end(code: WatchEndCode, message: string, revision: number): void;
}

/** Looks up the previous entry for a change that does not carry it. */
export type PreviousOf = (key: Key, revision: number) => Change["previous"] | "compacted";

/** Per-event overhead on the wire, in bytes. Excludes keys and values, which may appear twice in an event. */
const EVENT_OVERHEAD_BYTES = 128;
const SLASH = 0x2f;

/**
 * One watch. Invariant: every matching change below `nextRevision` has been delivered exactly once and in
 * order, and no later change has. The exception is that while `pending` is true, the last of those revisions
 * is only partly delivered.
 */
export class Watch {
  readonly spec: WatchSpec;
  readonly #sink: WatchSink;
  readonly #previousOf: PreviousOf;
  #next: number;
  #batch: readonly Change[] = [];
  #taken: Change[] = [];
  #seenRevision = 0;
  #lastSentMs = 0;
  removed = false;

  constructor(spec: WatchSpec, nextRevision: number, sink: WatchSink, previousOf: PreviousOf) {
    this.spec = spec;
    this.#next = nextRevision;
    this.#sink = sink;
    this.#previousOf = previousOf;
  }

  get nextRevision(): number {
    return this.#next;
  }

  get outlivesLeader(): boolean {
    return this.#sink.outlivesLeader === true;
  }

  get blocked(): boolean {
    return this.#sink.blocked;
  }

  /** Whether a revision was partly delivered: the rest waits here until the client can take it. */
  get pending(): boolean {
    return this.#batch.length > 0;
  }

  /** How many changes the next delivery has. */
  get pendingCount(): number {
    return this.#taken.length;
  }

  /** Adds a change to the next delivery, if it is new and wanted. */
  take(change: Change): boolean {
    if (change.revision < this.#next || !this.#matches(change.key)) return false;
    this.#seenRevision = change.revision;
    if (change.entry === undefined ? !this.spec.deletes : !this.spec.puts) return false;
    this.#taken.push(change);
    return true;
  }

  /** Whether the watch would deliver a put of this key at `revision`, and so needs its value. */
  needsValue(key: Key, revision: number): boolean {
    return this.spec.puts && revision >= this.#next && this.#matches(key);
  }

  #matches(key: Key): boolean {
    const { spec } = this;
    if (spec.kind === "range") return inRange(spec, key);
    if (key === spec.key) return true;
    return spec.recursive && key.startsWith(spec.key) && key.charCodeAt(spec.key.length) === SLASH;
  }

  /**
   * Records that all changes up to `revision` have been offered to this watch, whether or not they matched.
   */
  seenTo(revision: number): void {
    this.#seenRevision = Math.max(this.#seenRevision, revision);
  }

  /**
   * Delivers the collected changes in parts until the client is blocked. Returns false if the client is
   * blocked or the rest of a large revision is deferred to a later event-loop iteration. Undelivered changes
   * are dropped and later re-read from history, starting at `nextRevision`. Only the rest of a partly
   * delivered revision is kept.
   */
  flush(): boolean {
    if (!this.pending) {
      this.#batch = this.#taken;
      this.#taken = [];
    }
    const batch = this.#batch;
    let start = 0;
    let part: Part | undefined;
    const untilMs = this.spec.previous ? performance.now() + bounds.readsTurnMs : undefined;
    while (start < batch.length && !this.#sink.blocked) {
      part = this.#partFrom(start, untilMs);
      if (part === undefined) return this.#rewindTo(start);
      start = part.end;
      this.#lastSentMs = 0;
      const remaining = part.more ? endOfRevision(batch, start) - start : 0;
      this.#sink.events(part.changes, part.revision, part.more, remaining);
      if (part.more && start >= nodeBounds.watchReplyChangesMax) break;
      if (part.isLate) break;
    }
    const first = batch[start];
    if (first === undefined) {
      this.#batch = [];
      this.#next = Math.max(this.#next, this.#seenRevision + 1);
    } else if (part?.more === true || (part === undefined && first.revision < this.#next)) {
      this.#batch = batch.slice(start, endOfRevision(batch, start));
      this.#next = first.revision + 1;
    } else {
      this.#batch = [];
      this.#next = first.revision;
    }
    this.#seenRevision = this.#next - 1;
    return !this.#sink.blocked && first === undefined;
  }

  /**
   * Rewinds the watch to a change whose previous value was compacted, so that the hub ends the watch with
   * COMPACTED.
   */
  #rewindTo(start: number): false {
    this.#next = this.#batch[start]?.revision ?? this.#next;
    this.#seenRevision = this.#next - 1;
    this.#batch = [];
    return false;
  }

  /**
   * Builds the next delivery, which contains whole revisions up to the limits, or part of an oversized
   * revision. Returns undefined if a required previous value was compacted while the client was slow.
   */
  #partFrom(start: number, untilMs: number | undefined): Part | undefined {
    const batch = this.#batch;
    const changes: Change[] = [];
    let boundary = start;
    let bytes = 0;
    for (let end = start; ; end++) {
      const change = batch[end];
      if (change === undefined) {
        return { changes, end, revision: Math.max(this.#next - 1, this.#seenRevision), more: false };
      }
      if (end > start && change.revision !== batch[end - 1]?.revision) boundary = end;
      const full = this.#withPrevious(change);
      if (full === undefined) return undefined;
      bytes += weight(full, this.spec.previous);
      const isFull = bytes > bounds.watchReplyBytesMax || end - start >= nodeBounds.watchReplyChangesMax;
      // Check the time limit, because previous values may have to be read from a slow disk.
      const isLate = full !== change && untilMs !== undefined && performance.now() > untilMs;
      if ((isFull || isLate) && end > start) return { ...this.#cut(changes, start, boundary, end), isLate };
      changes.push(full);
    }
  }

  #cut(changes: readonly Change[], start: number, boundary: number, end: number): Part {
    const cutAt = boundary > start ? boundary : end;
    const { revision } = this.#batch[cutAt] ?? { revision: this.#next };
    return {
      changes: changes.slice(0, cutAt - start),
      end: cutAt,
      revision: revision - 1,
      more: cutAt !== boundary,
    };
  }

  /** Adds the previous entry, unless the change has it in memory. Undefined if it was compacted. */
  #withPrevious(change: Change): Change | undefined {
    if (!this.spec.previous || change.entry?.version === 1) return change;
    if (change.previous !== undefined && !(change.previous instanceof StoredEntry)) return change;
    const previous = this.#previousOf(change.key, change.revision);
    return previous === "compacted" ? undefined : { ...change, previous };
  }

  progress(revision: number, nowMs: number): void {
    if (!this.#takesMark(revision)) return;
    if (this.#lastSentMs === 0) {
      this.#lastSentMs = nowMs;
    } else if (nowMs - this.#lastSentMs >= nodeBounds.watchProgressIntervalMs) {
      this.#mark(revision, nowMs);
    }
  }

  /**
   * Called when the watch has caught up to `revision`. Sends a progress notification if the client requested
   * them.
   */
  caughtUp(revision: number, nowMs: number): void {
    if (this.#takesMark(revision)) this.#mark(revision, nowMs);
  }

  /**
   * A watch that starts in the future gets no progress notification before then, which would move its
   * position back.
   */
  #takesMark(revision: number): boolean {
    return this.spec.progress && !this.#sink.blocked && revision >= this.#next - 1;
  }

  #mark(revision: number, nowMs: number): void {
    this.#lastSentMs = nowMs;
    this.#next = revision + 1;
    this.#sink.progress(revision);
  }

  end(code: WatchEndCode, message: string, revision: number): void {
    this.#sink.end(code, message, revision);
  }
}

/** One delivery: the changes of a batch up to `end`. */
interface Part {
  readonly changes: readonly Change[];
  readonly end: number;
  /** Everything up to this revision is delivered with this part. */
  readonly revision: number;
  /** The revision of the last change continues in the next part. */
  readonly more: boolean;
  /** Whether the time budget for this event-loop iteration is exhausted. */
  readonly isLate?: boolean;
}

function endOfRevision(batch: readonly Change[], start: number): number {
  const revision = batch[start]?.revision;
  // Search from the end, since this runs for each part of a revision that may have a million changes.
  return batch.findLastIndex((change) => change.revision === revision) + 1;
}

/** Returns the size in bytes of the event for a change. */
function weight({ key, entry, previous }: Change, withPrevious: boolean): number {
  const previousBytes = withPrevious ? (previous?.value.length ?? 0) : 0;
  return EVENT_OVERHEAD_BYTES + 2 * key.length + (entry?.value.length ?? 0) + previousBytes;
}
