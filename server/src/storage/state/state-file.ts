import type { Database, Statement } from "better-sqlite3";
import { bounds } from "../../bounds.js";
import { keyFromBytes, keyToBytes } from "../../codec/bytes.js";
import type { SetMember } from "../../state-machine/command.js";
import type { Change } from "../../state-machine/keys/entry.js";
import type { LeaseId } from "../../state-machine/leases/lease-id.js";
import type { Quota } from "../../state-machine/space/quota.js";
import type { LeaseImage, StateDelta, StateImage, StateMeta } from "../../state-machine/state-image.js";
import type { StateStorage } from "../../state-machine/state-storage.js";
import { StepBudget } from "../../state-machine/step-budget.js";
import { finish, type Steps } from "../../state-machine/steps.js";
import { checksumOf } from "../checksum.js";
import { CorruptData } from "../errors.js";
import { damageOf, openDatabase } from "../sqlite.js";
import { BackgroundSync } from "./background-sync.js";
import { ChangeTable } from "./change-table.js";
import { readLimits, writeLimits } from "./limits-table.js";
import { decodeLease, decodeMember, encodeLease, encodeMember } from "./state-records.js";
import {
  addHistoryId,
  addSecrets,
  addUsers,
  formatOf,
  HISTORY_ID_STATE_FORMAT,
  leaseIdIn,
  prepareTables,
  raiseToLevel13,
  SECRETS_STATE_FORMAT,
} from "./state-tables.js";

/**
 * Pages (of 8 KiB) a backup copies at once, between turns of the event loop: about 1 MiB, some milliseconds.
 */
const BACKUP_PAGES = 128;

/** Rows of the history that are written together. */
const PART_ROWS = 256;
/** Changes that are looked at in one step, before any is written: some milliseconds. */
const LOOKED_AT_CHANGES = 32_768;

/** Rows that are deleted in the time that one takes to be written. */
const FORGOTTEN_PER_ROW = 8;
/**
 * Rows of the history that are written in the time of one change at another place of the file: a lease, or a
 * row that is deleted by itself.
 */
const ROWS_PER_SEEK = 4;

type MetaColumns = [number, number, number, number, number, number, number, Uint8Array, string, number];

type MetaRow = Omit<StateMeta, "configuration"> & {
  readonly configuration: Buffer;
  readonly checksum: number;
};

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
 * The state on disk: one SQLite file, `state.db`. The history is one table by change number, append-only but
 * for compaction, so a write touches the end of one tree; there is no index on revisions, since they rise
 * with the number.
 *
 * Invariant: only what was written is ever returned. The state hash covers what is current, and checksums
 * cover the rest: older versions, the results that sessions keep, and the numbers of the state.
 */
export class StateFile implements StateStorage {
  readonly #db: Database;
  readonly #file: string;
  readonly #sync: BackgroundSync;
  #changes: ChangeTable;
  #hasSecrets: boolean;
  readonly #putLease: Statement<[LeaseId, Uint8Array, number]>;
  readonly #deleteLease: Statement<[LeaseId]>;
  readonly #putMember: Statement<[number, Uint8Array]>;
  readonly #deleteMembers: Statement<[]>;
  readonly #putQuota: Statement<[Uint8Array, number, number]>;
  readonly #deleteQuotas: Statement<[]>;
  readonly #putMeta: Statement<MetaColumns>;
  readonly #selectMeta: Statement<[], MetaRow>;
  readonly #begin: Statement<[]>;
  readonly #commit: Statement<[]>;
  readonly #rollback: Statement<[]>;

  /**
   * Opens the state in `file`, creating an empty one when there is none.
   * @throws UnusableDataDirectory when it was written in another format.
   */
  static open(file: string): StateFile {
    const db = openDatabase(file);
    try {
      // A commit only reaches the operating system: `sync` makes it durable, by a checkpoint that SQLite must
      // not make itself.
      db.pragma("synchronous = NORMAL");
      db.pragma("wal_autocheckpoint = 0");
      prepareTables(db, file);
      return new StateFile(db, file);
    } catch (error) {
      db.close();
      throw error;
    }
  }

  private constructor(db: Database, file: string) {
    this.#db = db;
    this.#file = file;
    this.#sync = new BackgroundSync(file);
    this.#changes = new ChangeTable(db, file);
    this.#hasSecrets = formatOf(db) >= SECRETS_STATE_FORMAT;
    this.#putLease = db.prepare("INSERT OR REPLACE INTO lease VALUES (?, ?, ?)");
    this.#deleteLease = db.prepare("DELETE FROM lease WHERE id = ?");
    this.#putMember = db.prepare("INSERT INTO member VALUES (?, ?)");
    this.#deleteMembers = db.prepare("DELETE FROM member");
    this.#putQuota = db.prepare("INSERT INTO quota VALUES (?, ?, ?)");
    this.#deleteQuotas = db.prepare("DELETE FROM quota");
    this.#putMeta = db.prepare("INSERT OR REPLACE INTO meta VALUES (0, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)");
    this.#selectMeta = db.prepare(
      `SELECT applied_index AS appliedIndex, applied_term AS appliedTerm, revision,
         compacted_revision AS compactedRevision, last_seq AS lastSeq, next_lease_id AS nextLeaseId,
         configuration_index AS configurationIndex, configuration, hash, checksum
       FROM meta`,
    );
    this.#begin = db.prepare("BEGIN");
    this.#commit = db.prepare("COMMIT");
    this.#rollback = db.prepare("ROLLBACK");
  }

  /**
   * The numbers of the state; undefined when nothing was written yet.
   * @throws CorruptData when they are not those that were written.
   */
  meta(): StateMeta | undefined {
    const row = this.#selectMeta.get();
    if (row === undefined) return undefined;
    // A plain array of its own: SQLite returns a view.
    const { checksum, ...meta } = { ...row, configuration: Uint8Array.from(row.configuration) };
    if (metaChecksum(meta) !== checksum) {
      throw new CorruptData(`${this.#file}: the state's metadata does not match its checksum`);
    }
    return meta;
  }

  /**
   * The whole state; undefined when nothing was written yet. Its changes and records are read lazily, and
   * nothing may be written meanwhile.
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
      limits: readLimits(this.#db),
      historyId: this.#historyId(),
    };
  }

  /**
   * Writes a delta and its applied index in one transaction. It survives the end of the process, but until a
   * later `sync` has ended, a power failure may undo it and everything written after it.
   */
  write(delta: StateDelta): void {
    finish(this.writing(delta));
  }

  /**
   * Like write(), but in steps, all within the one transaction. Between them the file may be read, synced and
   * copied, but nothing else may be written; what is read may be of the delta already. If the store is closed
   * before the last step, nothing is written.
   */
  *writing(delta: StateDelta): Steps<void> {
    if (!this.#changes.hasUsers && (yield* findingUser(delta.changes))) {
      addUsers(this.#db);
      this.#changes = new ChangeTable(this.#db, this.#file);
    }
    if (!this.#hasSecrets && tellsSecret(delta)) {
      addSecrets(this.#db);
      this.#hasSecrets = true;
    }
    if (!this.isSyncing && this.#sync.pages > bounds.stateLogPagesMax) this.#beginLogAnew();
    this.#begin.run();
    try {
      yield* this.#writing(delta);
      // A commit writes what is left of thousands of pages: a large one gets a step of its own.
      if (delta.changes.length + ROWS_PER_SEEK * delta.leases.length > bounds.stateStepRowsMax) yield;
      this.#commit.run();
    } catch (error) {
      if (this.#db.inTransaction) this.#rollback.run();
      throw error;
    }
  }

  /**
   * SQLite starts its write-ahead log over only after a checkpoint during which nothing was written. On a
   * disk too slow for that, the log would grow until the disk is full: so this checkpoint runs on the event
   * loop, which waits for it.
   */
  #beginLogAnew(): void {
    this.#db.pragma("wal_checkpoint(PASSIVE)");
    this.#sync.pages = 0;
  }

  /** Whether a sync is under way. */
  get isSyncing(): boolean {
    return this.#sync.isRunning;
  }

  /**
   * Whether the write-ahead log has grown so much during syncs that nothing should be written before the
   * present one has ended: it starts over only then.
   */
  get needsRest(): boolean {
    return this.isSyncing && this.#sync.pages > bounds.stateLogPagesLong;
  }

  /**
   * Makes durable what was written, in the background; to be called only while no other sync is under way.
   * Resolves with whether everything written before the call is durable: a concurrent reader of the file can
   * delay that to the next sync.
   * @throws Error with the code of SQLite when the disk refuses.
   */
  async sync(): Promise<boolean> {
    return await this.#sync.run();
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
    return this.#reading(() => this.#changes.from(revision, limit, seq, this.meta()?.lastSeq ?? 0));
  }

  /** Copies the state into `file`, some pages at a time; the copy includes all that is written meanwhile. */
  async backup(file: string): Promise<void> {
    for (;;) {
      // It rests while a write is between two steps. If one is as it begins, it ends at once, with a copy of
      // no pages.
      const { totalPages } = await this.#db.backup(file, { progress: () => BACKUP_PAGES });
      if (totalPages > 0) return;
    }
  }

  /** Closes the file, with everything written to it durable. */
  close(): void {
    this.#sync.close();
    this.#db.close();
  }

  /** Reads; if SQLite finds the file damaged, the error names it. */
  #reading<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      throw damageOf(this.#file, error);
    }
  }

  *#writing(delta: StateDelta): Steps<void> {
    const budget = new StepBudget(bounds.stateStepRowsMax);
    for (const changes of partsOf(delta.changes, rowsOf)) {
      if (budget.ends(changes.reduce((sum, change) => sum + rowsOf(change), 0))) yield;
      this.#changes.append(changes);
    }
    // Rows that follow each other are deleted together, at a fraction of the cost: what a part has cost is
    // known only afterwards.
    for (const seqs of partsOf(delta.forgotten, () => 1)) {
      const statements = this.#changes.delete(seqs);
      if (budget.ends(seqs.length / FORGOTTEN_PER_ROW + ROWS_PER_SEEK * statements)) yield;
    }
    // A lease that ended within this delta may still be named in the history.
    const isLarge = (id: LeaseId): boolean => typeof id !== "number";
    const needsLevel13 = ({ id, isShared, client }: LeaseImage): boolean =>
      isLarge(id) || isShared === true || client !== undefined;
    if (delta.leasesRemoved.some(isLarge) || delta.leases.some(needsLevel13)) raiseToLevel13(this.#db);
    for (const id of delta.leasesRemoved) {
      if (budget.ends(1)) yield;
      this.#deleteLease.run(id);
    }
    for (const lease of delta.leases) {
      if (budget.ends(ROWS_PER_SEEK + (lease.session?.results.length ?? 0))) yield;
      this.#writeLease(lease);
    }
    this.#writeTables(delta);
  }

  #writeLease(lease: LeaseImage): void {
    const record = encodeLease(lease);
    this.#putLease.run(lease.id, record, checksumOf([lease.id], record));
  }

  /** Writes what is small whatever has changed. */
  #writeTables(delta: StateDelta): void {
    if (delta.members !== undefined) {
      this.#deleteMembers.run();
      for (const member of delta.members) this.#putMember.run(member.memberId, encodeMember(member));
    }
    if (delta.quotas !== undefined) {
      this.#deleteQuotas.run();
      for (const { key, keysMax, bytesMax } of delta.quotas) {
        this.#putQuota.run(keyToBytes(key), keysMax, bytesMax);
      }
    }
    if (delta.limits !== undefined) {
      writeLimits(this.#db, delta.limits);
    }
    if (delta.historyId !== undefined) addHistoryId(this.#db, delta.historyId);
    const { meta } = delta;
    this.#putMeta.run(
      meta.appliedIndex,
      meta.appliedTerm,
      meta.revision,
      meta.compactedRevision,
      meta.lastSeq,
      meta.nextLeaseId,
      meta.configurationIndex,
      meta.configuration,
      meta.hash,
      metaChecksum(meta),
    );
  }

  *#leases(): Generator<LeaseImage> {
    const rows = this.#db.prepare<[], LeaseRow>(
      `SELECT ${leaseIdIn("id")} AS id, record, checksum FROM lease ORDER BY lease.id`,
    );
    for (const { id, record, checksum } of rows.iterate()) {
      if (checksumOf([id], record) !== checksum) {
        throw new CorruptData(`${this.#file}: lease ${id} does not match its checksum`);
      }
      yield decodeLease(id, record);
    }
  }

  *#members(): Generator<SetMember> {
    const rows = this.#db.prepare<[], RecordRow>("SELECT id, record FROM member ORDER BY id");
    for (const { record } of rows.iterate()) yield decodeMember(record);
  }

  *#quotas(): Generator<Quota> {
    const rows = this.#db.prepare<[], { key: Buffer; keysMax: number; bytesMax: number }>(
      "SELECT key, keys_max AS keysMax, bytes_max AS bytesMax FROM quota ORDER BY key",
    );
    for (const { key, ...maxima } of rows.iterate()) yield { key: keyFromBytes(key), ...maxima };
  }

  #historyId(): string | undefined {
    if (formatOf(this.#db) < HISTORY_ID_STATE_FORMAT) return undefined;
    return this.#db.prepare<[], string>("SELECT history_id FROM history").pluck().get();
  }
}

/** As how many rows a change counts: every KiB of a value takes as long as a small one. */
function rowsOf({ entry }: Change): number {
  return 1 + ((entry?.value.length ?? 0) >>> 10);
}

/** Divides `items` into parts that count as about `PART_ROWS` rows each. */
function* partsOf<Item>(items: readonly Item[], rows: (item: Item) => number): Generator<readonly Item[]> {
  let start = 0;
  let sum = 0;
  for (const [at, item] of items.entries()) {
    sum += rows(item);
    if (sum < PART_ROWS) continue;
    yield items.slice(start, at + 1);
    start = at + 1;
    sum = 0;
  }
  if (start < items.length) yield start === 0 ? items : items.slice(start);
}

function* findingUser(changes: readonly Change[]): Steps<boolean> {
  for (let at = 0; at < changes.length; at += LOOKED_AT_CHANGES) {
    if (at > 0) yield;
    if (changes.slice(at, at + LOOKED_AT_CHANGES).some(tellsUser)) return true;
  }
  return false;
}

function tellsUser({ entry, deletedBy }: Change): boolean {
  return deletedBy !== undefined || entry?.user !== undefined;
}

function metaChecksum(meta: StateMeta): number {
  const { appliedIndex, appliedTerm, revision, compactedRevision, lastSeq, nextLeaseId } = meta;
  return checksumOf(
    [appliedIndex, appliedTerm, revision, compactedRevision, lastSeq, nextLeaseId, meta.configurationIndex],
    meta.configuration,
    Buffer.from(meta.hash),
  );
}

function tellsSecret({ leases, members = [] }: StateDelta): boolean {
  return (
    leases.some(({ secretHash }) => secretHash !== "") ||
    members.some(({ placement }) => placement !== undefined)
  );
}
