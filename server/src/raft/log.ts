import type { LogEntry, LogPosition } from "./entry.ts";
import { invariant } from "./invariant.ts";
import type { LogStorage } from "./log-storage.ts";
import type { ConfigurationAt } from "./members/configuration.ts";
import { ConfigurationHistory } from "./members/configuration-history.ts";

/** A batch of entries handed out to be persisted and not yet reported durable. */
interface Writing {
  /** The position of the batch's last entry. */
  readonly last: LogPosition;
  /** Entries of the batch after this index have since been truncated. */
  validTo: number;
}

/**
 * The log as Raft sees it: its newest entries in memory, the older ones in the storage.
 *
 * Invariants: start.index <= applied <= applying <= committed <= lastIndex, applying <= persisted <=
 * handedOut <= lastIndex; indexes are consecutive and terms never fall along the log; an entry at or below
 * `committed` never changes.
 */
export class RaftLog {
  readonly #storage: LogStorage;
  readonly #cacheBytesMax: number;
  /** cache[i] has index cacheStart + i; it reaches to the last entry of the log. */
  #cache: LogEntry[] = [];
  #cacheStart: number;
  #cacheBytes = 0;
  #startPosition: LogPosition;
  readonly configurations: ConfigurationHistory;

  committed: number;
  applied: number;
  /** Every entry up to here was handed out to be applied. */
  #applying: number;
  /** Every entry up to here is durable on this node. */
  persisted: number;
  /** Every entry up to here was handed out to be persisted. */
  #handedOut: number;
  /** The batches being written, oldest first. The storage completes them in order. */
  readonly #writing: Writing[] = [];

  /** `configuration` is the one in effect at `applied`. */
  constructor(storage: LogStorage, configuration: ConfigurationAt, applied: number, cacheBytesMax: number) {
    this.#storage = storage;
    this.#cacheBytesMax = cacheBytesMax;
    this.#startPosition = storage.start();
    const last = storage.lastIndex();
    invariant(
      this.#startPosition.index <= applied && applied <= last,
      `applied ${applied} is outside the log`,
    );
    this.committed = applied;
    this.applied = applied;
    this.#applying = applied;
    this.persisted = last;
    this.#handedOut = last;
    this.#cacheStart = last + 1;
    this.configurations = new ConfigurationHistory(configuration, applied, storage.configurations());
  }

  /** The entry right before the first one that can be read. */
  get start(): LogPosition {
    return this.#startPosition;
  }

  get lastIndex(): number {
    return this.#cacheStart + this.#cache.length - 1;
  }

  get lastTerm(): number {
    const last = this.#cache[this.#cache.length - 1];
    return last === undefined ? this.#storedTerm(this.lastIndex) : last.term;
  }

  /** Returns the term of the entry at `index`, or undefined if the index is outside the log. */
  term(index: number): number | undefined {
    if (index < this.#startPosition.index || index > this.lastIndex) return undefined;
    const cached = this.#cache[index - this.#cacheStart];
    return cached === undefined ? this.#storedTerm(index) : cached.term;
  }

  #storedTerm(index: number): number {
    return index === this.#startPosition.index ? this.#startPosition.term : this.#storage.term(index);
  }

  /** Raft paper, section 5.4.1: whether a log with this last entry is at least as up to date as this one. */
  isUpToDate(lastIndex: number, lastTerm: number): boolean {
    const ownTerm = this.lastTerm;
    return lastTerm > ownTerm || (lastTerm === ownTerm && lastIndex >= this.lastIndex);
  }

  /**
   * Returns the entries from `low` to `high`, limited to `bytesMax` but at least one if any exists. A call
   * reads from either storage or the cache, so the result may end where the cache begins.
   */
  entries(low: number, high: number, bytesMax: number): LogEntry[] {
    if (low > high) return [];
    if (low < this.#cacheStart) {
      return this.#storage.entries(low, Math.min(high, this.#cacheStart - 1), bytesMax);
    }
    const from = low - this.#cacheStart;
    const limit = Math.min(high - this.#cacheStart + 1, this.#cache.length);
    let to = from;
    for (let bytes = 0; to < limit; to++) {
      bytes += this.#cache[to]?.data.length ?? 0;
      if (bytes > bytesMax && to > from) break;
    }
    return this.#cache.slice(from, to);
  }

  /** Like `entries` up to the last one, but returns undefined if the storage has lost them. */
  survivingEntries(low: number, bytesMax: number): LogEntry[] | undefined {
    return low < this.#cacheStart && this.#storage.survivingEntries !== undefined
      ? this.#storage.survivingEntries(low, this.#cacheStart - 1, bytesMax)
      : this.entries(low, this.lastIndex, bytesMax);
  }

  /** Returns the total data size of the entries from `low` to `high`, whether cached or in storage. */
  bytes(low: number, high: number): number {
    let bytes = 0;
    for (let at = low; at <= high;) {
      const some = this.entries(at, high, Number.POSITIVE_INFINITY);
      for (const { data } of some) bytes += data.length;
      at += some.length;
    }
    return bytes;
  }

  append(entry: LogEntry): void {
    invariant(
      entry.index === this.lastIndex + 1,
      () => `entry ${entry.index} does not follow ${this.lastIndex}`,
    );
    invariant(entry.term >= this.lastTerm, () => `term ${entry.term} follows ${this.lastTerm} in the log`);
    this.#cache.push(entry);
    this.#cacheBytes += entry.data.length;
    if (entry.kind === "configuration") this.configurations.appended(entry);
  }

  /**
   * Merges a leader's entries that follow a matching position. Skips entries that the log already holds, and
   * truncates the log only from an entry whose term differs, so that a stale or short message never shortens
   * it. Returns the last index that the message covers.
   */
  merge(previousIndex: number, entries: readonly LogEntry[]): number {
    for (const [offset, entry] of entries.entries()) {
      invariant(entry.index === previousIndex + 1 + offset, "entries are not consecutive");
      if (this.term(entry.index) === entry.term) continue;
      if (entry.index <= this.lastIndex) this.#truncateFrom(entry.index);
      this.append(entry);
    }
    return previousIndex + entries.length;
  }

  #truncateFrom(index: number): void {
    invariant(
      index > this.committed,
      `a committed entry (${index} <= ${this.committed}) would be overwritten`,
    );
    if (index < this.#cacheStart) {
      this.#cache = [];
      this.#cacheStart = index;
      this.#cacheBytes = 0;
    } else {
      for (const gone of this.#cache.splice(index - this.#cacheStart)) this.#cacheBytes -= gone.data.length;
    }
    this.persisted = Math.min(this.persisted, index - 1);
    this.#handedOut = Math.min(this.#handedOut, index - 1);
    for (const write of this.#writing) write.validTo = Math.min(write.validTo, index - 1);
    this.configurations.truncatedFrom(index);
  }

  /**
   * Returns the highest index at or below `index` whose term is at most `term`. This is the last index at
   * which two logs may agree.
   */
  lastIndexAtMostTerm(index: number, term: number): LogPosition {
    let candidate = Math.min(index, this.lastIndex);
    for (;;) {
      const own = this.term(candidate);
      // Entries before the log's start are committed, so they match the leader's.
      if (own === undefined) return { index: candidate, term: 0 };
      if (own <= term) return { index: candidate, term: own };
      candidate--;
    }
  }

  commitTo(index: number): boolean {
    if (index <= this.committed) return false;
    invariant(index <= this.lastIndex, () => `commit ${index} is past the log's end ${this.lastIndex}`);
    this.committed = index;
    return true;
  }

  get hasUnpersisted(): boolean {
    return this.#handedOut < this.lastIndex;
  }

  /**
   * Returns the entries that have not been handed to the storage yet, and marks them as handed over. They are
   * always in memory.
   */
  takeUnpersisted(): LogEntry[] {
    const entries = this.#cache.slice(this.#handedOut + 1 - this.#cacheStart);
    this.#handedOut = this.lastIndex;
    const last = entries[entries.length - 1];
    if (last !== undefined) {
      this.#writing.push({ last: { index: last.index, term: last.term }, validTo: last.index });
    }
    return entries;
  }

  /**
   * Marks the batch that ends at `position`, and all earlier batches, as durable. Entries truncated in the
   * meantime are excluded even if identical ones were appended again, because those are still being written.
   */
  persistedTo(position: LogPosition): void {
    const at = this.#writing.findIndex(
      ({ last }) => last.index === position.index && last.term === position.term,
    );
    if (at === -1) return;
    for (const { validTo } of this.#writing.splice(0, at + 1)) {
      this.persisted = Math.max(this.persisted, validTo);
    }
    invariant(this.persisted <= this.#handedOut, () => `persisted ${this.persisted} was never handed out`);
  }

  get hasUnapplied(): boolean {
    return this.#applying < Math.min(this.committed, this.persisted);
  }

  /**
   * Hands out the next committed entries to apply: only durable ones, so that the applied state never gets
   * ahead of the log on disk.
   */
  takeUnapplied(bytesMax: number): LogEntry[] {
    const entries = this.entries(this.#applying + 1, Math.min(this.committed, this.persisted), bytesMax);
    this.#applying += entries.length;
    return entries;
  }

  appliedTo(index: number): void {
    // Ignore entries that were still being applied when a snapshot replaced them.
    if (index <= this.#startPosition.index) return;
    invariant(index >= this.applied && index <= this.#applying, () => `applied ${index} out of order`);
    this.applied = index;
    while (this.#cacheBytes > this.#cacheBytesMax || this.#cache.length > CACHE_ENTRIES_MAX) {
      // Evict half of the cache at once, so that the remaining entries are rarely moved.
      const droppable = Math.min(this.applied, this.persisted) - this.#cacheStart + 1;
      const count = Math.min(droppable, Math.ceil(this.#cache.length / 2));
      if (count <= 0) return;
      for (const gone of this.#cache.splice(0, count)) this.#cacheBytes -= gone.data.length;
      this.#cacheStart += count;
    }
  }

  /** Called after the storage has compacted the log up to this position. */
  cutTo(position: LogPosition): void {
    invariant(position.index <= this.applied, "the log would be cut past the applied index");
    if (position.index <= this.#startPosition.index) return;
    this.#startPosition = position;
    this.configurations.cutTo(position.index);
    const count = position.index - this.#cacheStart + 1;
    if (count > 0) {
      for (const gone of this.#cache.splice(0, count)) this.#cacheBytes -= gone.data.length;
      this.#cacheStart += count;
    }
  }

  /** Replaces the whole log by a snapshot that covers it up to this position. */
  restore(position: LogPosition, configuration: ConfigurationAt): void {
    invariant(position.index > this.committed, "a snapshot would move the commit index back");
    invariant(configuration.index <= position.index, "a snapshot's configuration is newer than the snapshot");
    this.#cache = [];
    this.#cacheBytes = 0;
    this.#cacheStart = position.index + 1;
    this.#startPosition = position;
    this.committed = position.index;
    this.applied = position.index;
    this.#applying = position.index;
    this.persisted = position.index;
    this.#handedOut = position.index;
    for (const write of this.#writing) write.validTo = Math.min(write.validTo, position.index);
    this.configurations.restored(configuration);
  }
}

/**
 * Maximum number of applied entries cached in memory, regardless of size. Each entry is a batch, so this is
 * tens of thousands of commands.
 */
const CACHE_ENTRIES_MAX = 4_096;
