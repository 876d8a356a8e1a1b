import { metadataNames } from "@quorate/proto";
import { HistoryChanged } from "../errors/quorate-error.js";

/** Metadata of unary calls: the history that a request continues from, or that an answer belongs to. */
export const historyHeader = metadataNames.history;

/**
 * The history that a client works in: the one that its application named, or else the first one named by an
 * answer.
 *
 * Invariant: once that is known, every request names it, and no answer of another history is used. Revisions,
 * sessions, leases and tokens of different histories are never compared.
 */
export class HistoryBinding {
  #id: string;
  #seenRevision = 0n;

  /** `history` is the one that the application continues from. */
  constructor(history?: string) {
    this.#id = history ?? "";
  }

  /** "" while it is not known. */
  get id(): string {
    return this.#id;
  }

  /** The newest revision of it that this client has seen; 0 for none. */
  get seenRevision(): bigint {
    return this.#seenRevision;
  }

  /** An answer of this history told a revision. */
  saw(revision: bigint): void {
    if (revision > this.#seenRevision) this.#seenRevision = revision;
  }

  /**
   * The history that a call names if its caller continues from `wanted`; "" for none. Throws HistoryChanged
   * when the client works in another one.
   */
  named(wanted: string | undefined): string {
    if (wanted === undefined) return this.#id;
    if (this.#id === "" || this.#id === wanted) return wanted;
    throw new HistoryChanged(
      `the call expects history ID ${wanted}, but this client is bound to ${this.#id}; revisions from ${wanted} are not valid here, so read the data again`,
    );
  }

  /**
   * Checks an answer of `endpoint` that named the history `told`, to a request that named `named`; both are
   * "" for none. Returns why the answer must not be used; undefined when it may be.
   */
  strange(told: string, named: string, endpoint: string): HistoryChanged | undefined {
    // A node that supports histories refuses requests that name another one than its own.
    const expected = named === "" ? this.#id : named;
    if (told === "" ? named === "" : expected === "" || told === expected) {
      if (this.#id === "") this.#id = told;
      return undefined;
    }
    return new HistoryChanged(
      `${endpoint} responded with history ID ${told || "(none)"}, but this client is bound to history ID ${expected}: the cluster lost its data or was restored from a backup, or another cluster is at that address; check the endpoints, then reconnect and read again`,
    );
  }
}
