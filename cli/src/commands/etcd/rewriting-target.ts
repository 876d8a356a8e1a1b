import type { LeaseId, op, Quorate, TxnOp } from "#sdk";
import { nameOfBytes } from "../keys/foreign-names.ts";
import { writeBatch } from "./batch-writes.ts";
import { changeBatches } from "./change-batches.ts";
import type { CopyTarget } from "./etcd-copy.ts";
import type { EtcdChange } from "./etcd-watch.ts";
import { withRetry } from "./retry.ts";

/** Decides which lease each copied key is attached to. */
export interface CopyLeases {
  /** Returns this cluster's lease for a key attached to the etcd lease `id`; undefined for none. */
  substituteFor(id: bigint, key: string): Promise<LeaseId | undefined>;
  /** Called after each transaction, with its changes. */
  written(changes: readonly EtcdChange[]): Promise<void>;
}

/** Copies keys with ordinary puts. They get new revisions and versions, and other clients are unaffected. */
export class RewritingTarget implements CopyTarget {
  readonly #client: Quorate;
  readonly #op: typeof op;
  readonly #leases: CopyLeases;

  constructor(client: Quorate, operations: typeof op, leases: CopyLeases) {
    this.#client = client;
    this.#op = operations;
    this.#leases = leases;
  }

  async write(changes: readonly EtcdChange[]): Promise<void> {
    for (const batch of changeBatches(changes)) {
      await writeBatch(batch, async (part) => {
        const then = await Promise.all(part.map((change) => this.#operation(change)));
        await withRetry(() => this.#client.txn({ then }));
        await this.#leases.written(part);
      });
    }
  }

  async #operation({ key, value, lease }: EtcdChange): Promise<TxnOp> {
    const name = nameOfBytes(Buffer.from(key));
    if (value === undefined) return this.#op.delete(name);
    const copy = lease === 0n ? undefined : await this.#leases.substituteFor(lease, name);
    return this.#op.put(name, value, copy === undefined ? {} : { lease: copy });
  }
}
