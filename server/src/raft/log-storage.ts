import type { HardState, LogEntry, LogPosition } from "./entry.ts";

/** The durable log as Raft reads it. Declared here, implemented by the storage; writes go through Ready. */
export interface LogStorage {
  /** Returns the last persisted hard state. On a new node, term and vote are 0. */
  hardState(): HardState;
  /**
   * The position just before the first retained entry, set by log compaction or a snapshot install. Initially
   * index 0, term 0.
   */
  start(): LogPosition;
  /** Returns the index of the last entry, or start().index if the log is empty. */
  lastIndex(): number;
  /** Returns the term of an entry from start().index to lastIndex(), inclusive. */
  term(index: number): number;
  /**
   * Returns the entries from `low` to `high` inclusive, which must exist. The result is limited to
   * `bytesMax`, but has at least one entry.
   */
  entries(low: number, high: number, bytesMax: number): LogEntry[];
  /** Like `entries`, but returns undefined if a file with some of them was lost. */
  survivingEntries?(low: number, high: number, bytesMax: number): LogEntry[] | undefined;
  /** Returns all configuration entries, in order. Called once, when Raft starts. */
  configurations(): LogEntry[];
}
