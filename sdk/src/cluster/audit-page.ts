import type { CallOptions } from "../process/call-options.ts";

/** The options of `audit`. */
export interface AuditOptions extends CallOptions {
  /** Whether to include the keys below the path, which may then be "/". Default false. */
  readonly recursive?: boolean | undefined;
  /** The node to ask. Default: any reachable node. */
  readonly endpoint?: string | undefined;
  /** The `next` of the previous page from the same node. */
  readonly cursor?: string | undefined;
}

/** A put, delete or transaction that changed a wanted key, or may have. */
export interface AuditedChange {
  /** In ISO 8601, by the node's clock. */
  readonly time: string;
  readonly node: string;
  /** "" without authentication. */
  readonly user: string;
  /** host:port of the client. */
  readonly address: string;
  /** The name that the client reported, if any. */
  readonly application?: string;
  readonly call: "put" | "delete" | "txn";
  /** "ok", or the code of an error that leaves the outcome unknown. */
  readonly outcome: string;
  /** A wanted key that it changed, or the key of a delete that covers one. */
  readonly key: string;
  /**
   * False if the outcome is unknown, if a delete of more than the wanted keys may have found none of them, or if
   * the record, from 0.7.0, does not tell which branch of a transaction has the key.
   */
  readonly certain: boolean;
  /** The store's revision after the call, if it succeeded. */
  readonly revision?: number;
  /** For a delete: whether it was recursive, or the end of its range. */
  readonly recursive?: true;
  readonly end?: string;
  /** For a delete: the number of deleted keys. */
  readonly deleted?: number;
  /** For a transaction: whether its compares succeeded. */
  readonly succeeded?: boolean;
}

/** Stands for records that a node could not write, as when its disk was full. */
export interface AuditGap {
  /** When the node could write again, in ISO 8601. */
  readonly time: string;
  readonly lost: number;
}

/** A part of one node's audit log. */
export interface AuditPage {
  /** Whether the node writes its audit log to a file. */
  readonly kept: boolean;
  /** The newest first. A page may be empty although more follow. */
  readonly records: readonly (AuditedChange | AuditGap)[];
  /** The cursor of the next page; undefined after the last. */
  readonly next: string | undefined;
  /** The time of the oldest record that this page searched, in ISO 8601; undefined if it searched none. */
  readonly searchedTo: string | undefined;
}
