import type { CallOptions } from "../process/call-options.js";

/** The options of `audit`. */
export interface AuditOptions extends CallOptions {
  /** Whether to include the keys below the path, which may then be "/". Default false. */
  readonly recursive?: boolean | undefined;
  /** The node to ask. Default: any reachable node. */
  readonly endpoint?: string | undefined;
  /** The `next` of the previous page from the same node. */
  readonly cursor?: string | undefined;
}

/** A put, delete or transaction that a node has received. */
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
  /** "ok", or the error's code. */
  readonly outcome: string;
  /** The keys that it names: up to 32, from both branches of a transaction. */
  readonly subjects: readonly string[];
  /** The store's revision after the call, if it succeeded. */
  readonly revision?: number;
  /** For a delete: whether it was recursive, or the end of its range. */
  readonly recursive?: true;
  readonly end?: string;
  /** For a delete: the number of deleted keys. */
  readonly deleted?: number;
  /** For a transaction: whether its compares succeeded. */
  readonly succeeded?: boolean;
  /** For a transaction: the start and end of a range with the other keys that it may have changed. */
  readonly range?: readonly [string, string];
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
