import { Metadata } from "@grpc/grpc-js";
import { metadataNames } from "#proto";
import { HistoryChanged } from "../errors/quorate-error.ts";

/** Returns the metadata of a call that expects this history ID; "" for any. */
export function metadataFor(history: string): Metadata {
  const metadata = new Metadata();
  if (history !== "") metadata.set(metadataNames.history, history);
  return metadata;
}

/** Returns the history ID that a response belongs to; "" for none. */
export const historyIn = (headers: Metadata): string =>
  headers.get(metadataNames.history)[0]?.toString() ?? "";

/**
 * The history ID that a client is bound to: the configured one, or else the first one in a response.
 *
 * Invariant: once it is known, every request carries it, and responses with another ID are discarded.
 * Revisions, sessions, leases and tokens of different histories are never compared.
 */
export class HistoryBinding {
  #id: string;
  #seenRevision = 0n;

  /** `history` is the history ID that the application expects, if any. */
  constructor(history?: string) {
    this.#id = history ?? "";
  }

  /** The history ID; "" while it is unknown. */
  get id(): string {
    return this.#id;
  }

  /** The highest revision that this client has seen under this history ID; 0 for none. */
  get seenRevision(): bigint {
    return this.#seenRevision;
  }

  /** Records a revision from a response of this history. */
  recordRevision(revision: bigint): void {
    if (revision > this.#seenRevision) this.#seenRevision = revision;
  }

  /**
   * The history ID to send for a call that expects `wanted`; "" for none. Throws HistoryChanged if the client
   * is bound to another ID.
   */
  named(wanted: string | undefined): string {
    if (wanted === undefined) return this.#id;
    if (this.#id === "" || this.#id === wanted) return wanted;
    throw new HistoryChanged(
      `the call expects history ID ${wanted}, but this client is bound to ${this.#id}; revisions from ${wanted} are not valid here, so read the data again`,
    );
  }

  /**
   * Checks a response's history ID (`reported`) against the request's (`named`); "" means none. Returns an
   * error if the response must be discarded.
   */
  mismatch(reported: string, named: string, endpoint: string): HistoryChanged | undefined {
    // A node that supports history IDs rejects requests that carry a different ID.
    const expected = named === "" ? this.#id : named;
    if (reported === "" ? named === "" : expected === "" || reported === expected) {
      if (this.#id === "") this.#id = reported;
      return undefined;
    }
    return new HistoryChanged(
      `${endpoint} responded with history ID ${reported || "(none)"}, but this client is bound to history ID ${expected}: the cluster lost its data or was restored from a backup, or another cluster is at that address; check the endpoints, then reconnect and read again`,
    );
  }
}
