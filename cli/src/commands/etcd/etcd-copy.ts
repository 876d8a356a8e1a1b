import type { Lease, Quorate, TxnOp } from "@quorate/sdk";
import { nameOfBytes } from "../keys/foreign-names.js";
import { changeBatches } from "./change-batches.js";
import { ChangeInbox } from "./change-inbox.js";
import type { EtcdClient } from "./etcd-client.js";
import { type EtcdChange, type EtcdChanges, EtcdWatch } from "./etcd-watch.js";
import type { KeyRange } from "./key-range.js";
import { LeaseCopies } from "./lease-copies.js";
import { patiently } from "./patience.js";

/** Milliseconds between two requests for progress. */
const LOOK_MS = 500;

/** Keys of etcd that were read together. */
interface ReadPart {
  /** The last key; undefined when there are no others. */
  readonly last: Buffer | undefined;
  readonly revision: number;
}

/** Chooses the leases of the copies. */
export interface CopyLeases extends Pick<LeaseCopies, "count" | "moved"> {
  of(id: bigint): Promise<Lease | number | undefined>;
}

/**
 * Copies a range of etcd's keys while they change.
 *
 * Each page is read as it is at that moment, so that the copy may take longer than etcd keeps history. A
 * watch from before the first page has what changed since. Invariant: a change is written only if its key was
 * read before it was made; a later page has the others.
 */
export class EtcdCopy implements Disposable {
  readonly #client: Quorate;
  readonly #etcd: EtcdClient;
  readonly #range: KeyRange;
  readonly #put: typeof import("@quorate/sdk").op;
  readonly #leases: CopyLeases;
  #inbox: ChangeInbox<EtcdWatch> | undefined;
  #parts: ReadPart[] = [];
  /** Keys that were copied, and changes made since. */
  keys = 0;
  changes = 0;
  /** Everything up to this revision of etcd is here. */
  revision = 0;

  constructor(
    client: Quorate,
    etcd: EtcdClient,
    range: KeyRange,
    op: typeof import("@quorate/sdk").op,
    leases: CopyLeases = new LeaseCopies(client, etcd),
  ) {
    this.#client = client;
    this.#etcd = etcd;
    this.#range = range;
    this.#put = op;
    this.#leases = leases;
  }

  get leases(): number {
    return this.#leases.count;
  }

  /** Copies all keys that there are. `told` is called with their number so far. */
  async all(told: (keys: number) => void): Promise<void> {
    const first = await this.#etcd.revision(this.#range);
    this.#inbox = new ChangeInbox(new EtcdWatch(this.#etcd, this.#range, first + 1));
    this.revision = first;
    for await (const { entries, revision, more } of this.#etcd.pages(this.#range)) {
      await this.#write(entries.map((entry) => ({ ...entry, revision })));
      this.keys += entries.length;
      this.#parts.push({ last: more ? Buffer.from(entries.at(-1)?.key ?? []) : undefined, revision });
      told(this.keys);
      await this.#apply(this.#inbox.take());
    }
  }

  /** Applies changes until everything up to a revision is here, or for ever. */
  async follow(until: () => number, signal?: AbortSignal): Promise<void> {
    while (this.revision < until() && signal?.aborted !== true) {
      this.#inbox?.watch.askProgress();
      await this.#inbox?.any(LOOK_MS, signal);
      await this.#apply(this.#inbox?.take() ?? []);
    }
  }

  [Symbol.dispose](): void {
    this.#inbox?.watch.end();
  }

  async #apply(told: readonly EtcdChanges[]): Promise<void> {
    const due = told.flatMap(({ changes }) => changes.filter((change) => this.#isNew(change)));
    await this.#write(due);
    this.changes += due.length;
    this.revision = told.at(-1)?.revision ?? this.revision;
    const last = this.#parts.at(-1);
    if (last !== undefined && last.last === undefined && this.revision >= last.revision) {
      this.#parts = [{ last: undefined, revision: 0 }];
    }
  }

  #isNew({ key, revision }: EtcdChange): boolean {
    let [from, to] = [0, this.#parts.length];
    while (from < to) {
      const middle = (from + to) >> 1;
      const last = this.#parts[middle]?.last;
      if (last === undefined || Buffer.compare(last, key) >= 0) to = middle;
      else from = middle + 1;
    }
    const part = this.#parts[from];
    return part !== undefined && revision > part.revision;
  }

  async #write(changes: readonly EtcdChange[]): Promise<void> {
    for (const batch of changeBatches(changes)) {
      const then = await Promise.all(batch.map((change) => this.#operation(change)));
      await patiently(() => this.#client.txn({ then }));
      for (const { key, value, lease } of batch) {
        await this.#leases.moved(nameOfBytes(Buffer.from(key)), value === undefined ? 0n : lease);
      }
    }
  }

  async #operation({ key, value, lease }: EtcdChange): Promise<TxnOp> {
    const name = nameOfBytes(Buffer.from(key));
    if (value === undefined) return this.#put.delete(name);
    const copy = await this.#leases.of(lease);
    return this.#put.put(name, value, copy === undefined ? {} : { lease: copy });
  }
}
