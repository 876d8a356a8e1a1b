import {
  applyLeases,
  type LeaseImage,
  type Limits,
  type Quota,
  type SetMember,
  type StateDelta,
  type StateMeta,
} from "../../../server/src/state-machine/index.ts";
import { ChangeTable } from "./change-table.ts";
import { DiskFailure, type Durability } from "./disk-faults.ts";
import { decodeState, encodeState, type StateContent } from "./state-bytes.ts";

interface Tables {
  readonly changes: ChangeTable;
  readonly leases: Map<LeaseImage["id"], LeaseImage>;
  members: readonly SetMember[];
  quotas: readonly Quota[];
  limits: Limits | undefined;
  historyId: string | undefined;
  meta: StateMeta | undefined;
}

const empty: StateContent = {
  meta: undefined,
  changes: [],
  leases: [],
  members: [],
  quotas: [],
  limits: undefined,
  historyId: undefined,
};

/**
 * The tables of state.db. A transaction is atomic, and durable once a sync that began after it has finished.
 */
export class StateDatabase {
  /** Whether a database page is corrupt. */
  rotten = false;
  #tables: Tables;
  // The durable tables, and the transactions committed since the last sync.
  #durable: Tables;
  #pending: StateDelta[] = [];
  #givenUp = false;

  constructor(content: StateContent = empty) {
    this.#tables = {
      changes: new ChangeTable(content.changes),
      leases: new Map(content.leases.map((lease) => [lease.id, lease])),
      members: content.members,
      quotas: content.quotas,
      limits: content.limits,
      historyId: content.historyId,
      meta: content.meta,
    };
    this.#durable = copyOf(this.#tables);
  }

  /** Decodes a database. Returns undefined if the bytes are not a valid encoded state. */
  static decode(bytes: Uint8Array): StateDatabase | undefined {
    const content = decodeState(bytes);
    return content === undefined ? undefined : new StateDatabase(content);
  }

  encode(): Uint8Array {
    return encodeState({
      meta: this.meta,
      changes: [...this.changes.all()],
      leases: this.leases(),
      members: this.members,
      quotas: this.quotas,
      limits: this.limits,
      historyId: this.historyId,
    });
  }

  get meta(): StateMeta | undefined {
    return this.#tables.meta;
  }

  get changes(): ChangeTable {
    return this.#tables.changes;
  }

  /** Sorted by id. */
  leases(): LeaseImage[] {
    return [...this.#tables.leases.values()].sort((left, right) => Number(left.id) - Number(right.id));
  }

  /** Sorted by id. */
  get members(): readonly SetMember[] {
    return this.#tables.members;
  }

  /** Sorted by key. */
  get quotas(): readonly Quota[] {
    return this.#tables.quotas;
  }

  get limits(): Limits | undefined {
    return this.#tables.limits;
  }

  get historyId(): string | undefined {
    return this.#tables.historyId;
  }

  /** Number of transactions that are not durable yet. */
  get pending(): number {
    return this.#pending.length;
  }

  write(delta: StateDelta): void {
    const first = delta.changes[0];
    if (first !== undefined && first.seq <= this.changes.lastSeq) {
      throw new DiskFailure("SQLITE_CONSTRAINT_PRIMARYKEY", "UNIQUE constraint failed: change.seq");
    }
    this.#pending.push(delta);
    apply(this.#tables, delta);
  }

  /** Completes a sync that covers the first `count` transactions. Returns whether they are now durable. */
  synced(count: number, durability: Durability): boolean {
    if (durability === "failed") this.#givenUp = true;
    if (durability !== "durable" || this.#givenUp) return false;
    for (const delta of this.#pending.splice(0, count)) apply(this.#durable, delta);
    return true;
  }

  /**
   * Makes all transactions durable, as copying the write-ahead log into the database and syncing it would.
   */
  checkpoint(): void {
    this.#givenUp = false;
    this.synced(this.#pending.length, "durable");
  }

  /**
   * Simulates a power failure, which keeps only a prefix of the unsynced transactions. Returns the number
   * lost.
   */
  losePower(survivors: (count: number) => number): number {
    const count = this.#pending.length;
    const kept = this.#givenUp || count === 0 ? 0 : survivors(count);
    this.#givenUp = false;
    this.synced(kept, "durable");
    if (count > kept) this.#tables = copyOf(this.#durable);
    this.#pending = [];
    return count - kept;
  }
}

function copyOf(tables: Tables): Tables {
  return { ...tables, changes: tables.changes.copy(), leases: new Map(tables.leases) };
}

function apply(tables: Tables, delta: StateDelta): void {
  for (const change of delta.changes) tables.changes.append({ ...change, previous: undefined });
  for (const seq of delta.forgotten) tables.changes.delete(seq);
  applyLeases(tables.leases, delta);
  if (delta.members !== undefined) {
    tables.members = [...delta.members].sort((left, right) => left.memberId - right.memberId);
  }
  tables.quotas = delta.quotas ?? tables.quotas;
  tables.limits = delta.limits ?? tables.limits;
  tables.historyId = delta.historyId ?? tables.historyId;
  tables.meta = delta.meta;
}
