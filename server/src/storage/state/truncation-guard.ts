import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import type { Database } from "better-sqlite3";
import { CorruptData } from "../errors.ts";
import { FilePresence, statusOf } from "../file-presence.ts";
import { damageOf } from "../sqlite.ts";
import { sizeOf } from "./state-upkeep.ts";

/** The code of the error for a truncated state file. */
export const STATE_TRUNCATED = "STATE_TRUNCATED";

/** Sizes in SQLite's write-ahead log, in bytes. */
const WAL_HEADER_BYTES = 32;
const FRAME_HEADER_BYTES = 24;

/**
 * Notices that the state file or its write-ahead log was truncated, which SQLite does not. Its next write
 * would extend the file with zeros, and a checkpoint would copy zeros from the log over the only good pages.
 */
export class TruncationGuard {
  readonly #db: Database;
  /** The state file is never opened here, because closing it would release this process's locks on it. */
  readonly #presence: FilePresence;
  readonly #wal: number;
  readonly #frameBytes: number;

  constructor(db: Database) {
    this.#db = db;
    this.#frameBytes = FRAME_HEADER_BYTES + sizeOf(db).pageBytes;
    this.#presence = new FilePresence(db.name);
    this.#wal = openSync(`${db.name}-wal`, "r");
    this.#measure();
  }

  /**
   * Call it after each checkpoint, which gives a file that is emptied meanwhile its length again. The small
   * table of quotas is near the file's beginning and is rarely written, so its page is then all zeros.
   * @throws Error if pages are lost.
   */
  checkpointed(): void {
    try {
      this.#db.exec("PRAGMA shrink_memory; SELECT 1 FROM quota LIMIT 1");
    } catch (error) {
      throw damageOf(this.#db.name, error) instanceof CorruptData ? this.#truncated : error;
    }
    this.#measure();
  }

  get #truncated(): Error {
    return Object.assign(new Error(`${this.#db.name} was truncated`), { code: STATE_TRUNCATED });
  }

  /** Records how far the file can shrink before the next checkpoint. */
  #measure(): void {
    const { usedBytes, freeBytes } = sizeOf(this.#db);
    if (this.#presence.check() === "gone") return;
    this.#presence.bytesMin = Math.min(statusOf(this.#db.name)?.size ?? 0, usedBytes + freeBytes);
  }

  /** @throws Error if pages are lost. Call it between transactions. */
  check(): void {
    const file = this.#db.name;
    if (this.#presence.check() === "truncated") throw this.#truncated;
    if (this.#hasLostFrames()) {
      throw new Error(
        `${file}-wal was truncated: start the node again, which repeats the lost changes from its Raft log`,
      );
    }
  }

  #hasLostFrames(): boolean {
    const frames = this.#db
      .prepare<[], { log: number; checkpointed: number }>("PRAGMA wal_checkpoint(NOOP)")
      .get();
    if (frames === undefined || frames.log <= frames.checkpointed) return false;
    if (fstatSync(this.#wal).size < WAL_HEADER_BYTES + frames.log * this.#frameBytes) return true;
    // A transaction that was running has extended the file again.
    const magic = Buffer.alloc(4);
    readSync(this.#wal, magic, 0, magic.length, 0);
    return magic.readUInt32BE() === 0;
  }

  close(): void {
    closeSync(this.#wal);
  }
}
