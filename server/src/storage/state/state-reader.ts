import type { Database } from "better-sqlite3";
import { bounds } from "../../bounds.js";
import { keyFromBytes } from "../../codec/bytes.js";
import type { SetMember } from "../../state-machine/command.js";
import type { Change, HistoryReader } from "../../state-machine/keys/entry.js";
import type { LeaseId } from "../../state-machine/leases/lease-id.js";
import type { Quota } from "../../state-machine/space/quota.js";
import type { LeaseImage, StateImage, StateMeta } from "../../state-machine/state-image.js";
import { checksumOf } from "../checksum.js";
import { CorruptData } from "../errors.js";
import { damageOf } from "../sqlite.js";
import { ChangeTable, hasUsersColumn } from "./change-table.js";
import { readLimits } from "./limits-table.js";
import { MetaTable } from "./meta-table.js";
import { decodeLease, decodeMember } from "./state-records.js";
import { formatOf, HISTORY_ID_STATE_FORMAT, leaseIdIn } from "./state-tables.js";

interface RecordRow {
  readonly id: number;
  readonly record: Buffer;
}

interface LeaseRow {
  readonly id: LeaseId;
  readonly record: Buffer;
  readonly checksum: number;
}

/**
 * Reads the state on disk: one SQLite file, `state.db`. The history is one table by change number,
 * append-only but for compaction, so a write touches the end of one tree; there is no index on revisions,
 * since they rise with the number.
 *
 * Invariant: only what was written is ever returned. The state hash covers what is current, and checksums
 * cover the rest: large values, older versions, the results that sessions keep, and the numbers of the state.
 */
export class StateReader implements HistoryReader {
  readonly inlineValueBytesMax = bounds.inlineValueBytesMax;
  protected readonly db: Database;
  protected readonly file: string;
  readonly #meta: MetaTable;
  #changes: ChangeTable;
  /** The last change that is known to be written. Later rows may have a column that `#changes` lacks. */
  #lastSeq: number;

  protected constructor(db: Database, file: string) {
    this.db = db;
    this.file = file;
    try {
      this.#meta = new MetaTable(db, file);
      this.#changes = new ChangeTable(db, file);
      this.#lastSeq = this.#changes.lastSeq;
    } catch (error) {
      db.close();
      throw damageOf(file, error);
    }
  }

  /** Must be called after each delta is committed. */
  protected written({ lastSeq }: StateMeta): void {
    this.#lastSeq = lastSeq;
    if (!this.db.open || this.#changes.hasUsers || !hasUsersColumn(this.db)) return;
    this.#changes = new ChangeTable(this.db, this.file);
  }

  /**
   * The numbers of the state; undefined when nothing was written yet.
   * @throws CorruptData when they are not those that were written.
   */
  meta(): StateMeta | undefined {
    return this.#meta.read();
  }

  /**
   * The state without its large values; undefined when nothing was written yet. Its changes and records are
   * read lazily, and nothing may be written meanwhile.
   */
  load(): StateImage | undefined {
    const meta = this.meta();
    if (meta === undefined) return undefined;
    return {
      meta,
      changes: this.#changes.all(),
      leases: this.#leases(),
      members: this.#members(),
      quotas: this.#quotas(),
      limits: readLimits(this.db),
      historyId: this.#historyId(),
    };
  }

  /**
   * The change of that number, without `previous`; undefined when it is not on disk.
   * @throws CorruptData when it is not what was written.
   */
  change(seq: number): Change | undefined {
    return this.#reading(() => this.#changes.get(seq));
  }

  /**
   * Up to `limit` changes on disk from `revision` on, in order and without `previous`, and none before `seq`.
   * @throws CorruptData when one is not what was written.
   */
  changesFrom(revision: number, limit: number, seq = 0): Change[] {
    return this.#reading(() => this.#changes.from(revision, limit, seq, this.#lastSeq));
  }

  /** Closes the file, with everything written to it durable. */
  close(): void {
    this.db.close();
  }

  /** Reads; if SQLite finds the file damaged, the error names it. */
  #reading<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw damageOf(this.file, error);
    }
  }

  *#leases(): Generator<LeaseImage> {
    const rows = this.db.prepare<[], LeaseRow>(
      `SELECT ${leaseIdIn("id")} AS id, record, checksum FROM lease ORDER BY lease.id`,
    );
    for (const { id, record, checksum } of rows.iterate()) {
      if (checksumOf([id], record) !== checksum) {
        throw new CorruptData(`${this.file}: lease ${id} does not match its checksum`);
      }
      yield decodeLease(id, record);
    }
  }

  *#members(): Generator<SetMember> {
    const rows = this.db.prepare<[], RecordRow>("SELECT id, record FROM member ORDER BY id");
    for (const { record } of rows.iterate()) yield decodeMember(record);
  }

  *#quotas(): Generator<Quota> {
    const rows = this.db.prepare<[], { key: Buffer; keysMax: number; bytesMax: number }>(
      "SELECT key, keys_max AS keysMax, bytes_max AS bytesMax FROM quota ORDER BY key",
    );
    for (const { key, ...maxima } of rows.iterate()) yield { key: keyFromBytes(key), ...maxima };
  }

  #historyId(): string | undefined {
    if (formatOf(this.db) < HISTORY_ID_STATE_FORMAT) return undefined;
    return this.db.prepare<[], string>("SELECT history_id FROM history").pluck().get();
  }
}
