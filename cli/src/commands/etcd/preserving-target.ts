import type { ImportBatch, ImportedChange, Quorate } from "@quorate/sdk";
import { hasCode } from "../../errors/has-code.js";
import { nameOfBytes } from "../keys/foreign-names.js";
import { writeBatch } from "./batch-writes.js";
import { changeBatches } from "./change-batches.js";
import { type EtcdClient, leaseIdOf } from "./etcd-client.js";
import type { CopyTarget } from "./etcd-copy.js";
import type { EtcdChange } from "./etcd-watch.js";
import { ImportedLeases } from "./imported-leases.js";
import { patiently } from "./patience.js";

/** Attempts at a batch while other writes overtake its revision. Each doubles the distance. */
const ATTEMPTS_MAX = 24;

/** Copies keys with their revisions, versions and lease ids, into a cluster that no client uses yet. */
export class PreservingTarget implements CopyTarget {
  readonly leases: ImportedLeases;
  readonly #client: Quorate;
  /** The cluster's revision, as far as it is known. */
  #revision = 0;

  constructor(client: Quorate, etcd: EtcdClient) {
    this.#client = client;
    this.leases = new ImportedLeases(client, etcd, (leases) => this.#import({ changes: [], leases }));
  }

  async write(changes: readonly EtcdChange[]): Promise<void> {
    await this.leases.renewIfDue();
    for (const batch of changeBatches(changes)) {
      await this.leases.hold(batch.flatMap(({ lease }) => (lease === 0n ? [] : [lease])));
      await writeBatch(batch, (part) => this.#import({ changes: part.map(imported), leases: [] }));
    }
  }

  async #import(batch: Omit<ImportBatch, "revision">): Promise<void> {
    const client = this.#client;
    const newest = Math.max(0, ...batch.changes.map(({ modRevision }) => modRevision));
    for (let attempt = 0; ; attempt += 1) {
      const revision = Math.max(this.#revision + 2 ** attempt, newest);
      try {
        this.#revision = await patiently(() => client.importBatch({ ...batch, revision }));
        return;
      } catch (error) {
        // The cluster has written keys of its own, or has applied an attempt whose response was lost.
        if (!hasCode(error, "COMPACTED") || attempt === ATTEMPTS_MAX) throw error;
        this.#revision = (await patiently(() => client.list("/", { limit: 1, keysOnly: true }))).revision;
      }
    }
  }
}

function imported({ key, value, lease, revision, createRevision, version }: EtcdChange): ImportedChange {
  const change = { path: nameOfBytes(Buffer.from(key)), modRevision: revision };
  if (value === undefined) return change;
  return {
    ...change,
    put: { value, createRevision, version, ...(lease !== 0n && { lease: leaseIdOf(lease) }) },
  };
}
