import type { HardState, LogPosition } from "../../raft/index.ts";
import { CorruptData } from "../errors.ts";
import { EntryIndex, type EntryPlace } from "./entry-index.ts";
import type { Checkpoint, LogRecord } from "./log-record.ts";

const nothing: LogPosition = { index: 0, term: 0 };

/** The in-memory metadata of a log, as of its last group. Entry data stays on disk. */
export class LogImage {
  readonly entries = new EntryIndex();
  hardState: HardState = { term: 0, vote: 0 };
  start: LogPosition = nothing;
  /** The snapshot that is about to replace the entries. */
  announced: LogPosition | undefined;
  /** The ID of the data directory that this log belongs to; "" if none is recorded yet. */
  owner = "";
  /** Whether the first segment was begun. */
  #begun = false;

  /** Index of the last entry, or the start index if the log is empty. */
  get last(): number {
    return Math.max(this.start.index, this.entries.last);
  }

  /** The checkpoint that starts the next segment. */
  get checkpoint(): Checkpoint {
    const { hardState, start, last, announced, owner } = this;
    return { hardState, start, last, announced, owner };
  }

  /** Applies a record that was written; for an entry, `place` tells where it is stored. */
  follow(record: LogRecord, place: (at: number, bytes: number) => EntryPlace): void {
    switch (record.kind) {
      case "entry":
        this.entries.put(record.entry, place(record.at, record.bytes));
        return;
      case "hardState":
        this.hardState = record.hardState;
        return;
      case "checkpoint":
        this.#begin(record.checkpoint, record.isReset || !this.#begun);
        return;
      case "cut":
        this.cut(record.start);
        return;
      case "owner":
        this.owner = record.owner;
        return;
      case "announced":
        this.announced = record.position;
        return;
      case "end":
      case "closed":
        return;
    }
  }

  cut(start: LogPosition): void {
    this.start = start;
    this.entries.cut(start.index);
  }

  #begin({ hardState, start, last, announced, owner }: Checkpoint, anew: boolean): void {
    if (!anew && last !== this.last) {
      throw new CorruptData(
        `a segment begins after entry ${last} but the one before it ends at ${this.last}`,
      );
    }
    this.#begun = true;
    this.hardState = hardState;
    this.start = start;
    this.announced = announced;
    this.owner = owner;
    if (anew) this.entries.reset(last);
  }

  /**
   * The index up to which entries after the start are missing, because their segments are; undefined if none
   * are. Only the state can tell whether they are needed: see `alignLog`.
   */
  get missingUpTo(): number | undefined {
    return this.entries.base > this.start.index ? this.entries.base : undefined;
  }

  /** @throws CorruptData if the log ends before its start. */
  check(): void {
    const { start, entries } = this;
    if (entries.last < start.index) {
      throw new CorruptData(`the log begins after entry ${start.index} but ends at ${entries.last}`);
    }
    entries.cut(start.index);
  }
}
