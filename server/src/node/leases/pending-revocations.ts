import { decodeBatch } from "../../codec/command-codec.ts";
import type { Raft } from "../../raft/index.ts";
import type { LeaseId } from "../../state-machine/index.ts";
import { nodeBounds } from "../bounds.ts";

/** Tracks the leases revoked by entries that are committed but not yet fully applied on this node. */
export class PendingRevocations {
  readonly #raft: Pick<Raft, "status" | "unappliedEntries">;
  readonly #commandFormat: number;
  /** The index of the last entry that revokes each lease, in ascending order. */
  readonly #indexes = new Map<LeaseId, number>();
  #scannedIndex = 0;

  constructor(raft: Pick<Raft, "status" | "unappliedEntries">, commandFormat: number) {
    this.#raft = raft;
    this.#commandFormat = commandFormat;
  }

  /** Reads a bounded number of further entries. Returns the index up to which `has` covers the log. */
  scan(): number {
    const { appliedIndex } = this.#raft.status();
    for (const [lease, index] of this.#indexes) {
      if (index > appliedIndex) break;
      this.#indexes.delete(lease);
    }
    this.#scannedIndex = Math.max(this.#scannedIndex, appliedIndex);
    const entries = this.#raft.unappliedEntries(this.#scannedIndex + 1, nodeBounds.applyBytesMax);
    for (const { index, kind, data } of entries) {
      this.#scannedIndex = index;
      if (kind !== "commands") continue;
      for (const { body } of decodeBatch(data, this.#commandFormat).commands) {
        if (body.kind !== "revoke") continue;
        this.#indexes.delete(body.lease);
        this.#indexes.set(body.lease, index);
      }
    }
    return this.#scannedIndex;
  }

  has(lease: LeaseId): boolean {
    return this.#indexes.has(lease);
  }
}
