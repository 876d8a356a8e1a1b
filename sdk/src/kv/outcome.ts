import type {
  DeleteResponse,
  GetResponse,
  ListResponse,
  PutResponse,
  TxnOperationResult,
  TxnResponse,
} from "#proto";
import { Internal } from "../errors/quorate-error.ts";
import { Entry, entryOf } from "./entry.ts";

/** The result of a get. */
export interface GetOutcome {
  /** The store's revision at the read. */
  readonly revision: number;
  /** The entry; undefined when the key does not exist. */
  readonly entry: Entry | undefined;
}

/** A position in the hierarchy: a key, a directory, or both. */
export interface ListedNode {
  /** Absolute path. */
  readonly path: string;
  /** The entry at the path; undefined if the path is only a directory. */
  readonly entry: Entry | undefined;
  /** How many direct children it has; always 0 in a recursive list. */
  readonly childCount: number;
}

/** The result of a list: all nodes or, with `limit`, one page. */
export interface Listing {
  /**
   * The store's current revision, even if the list was read at an earlier one. To read several pages at one
   * revision, pass the same `revision` option for each page, or this value if the first page had none.
   */
  readonly revision: number;
  /** The nodes, in path order. */
  readonly nodes: readonly ListedNode[];
  /**
   * True if further nodes follow this page. To continue, set `after` to the path of the last node.
   */
  readonly more: boolean;
}

/** The result of a put. */
export interface PutOutcome {
  /** The revision of the change. */
  readonly revision: number;
  /** The key that was written. With `sequential`, this includes the generated number. */
  readonly path: string;
  /** The previous entry, if it was requested and existed. */
  readonly previous: Entry | undefined;
  /** The ID of the lease that was granted for the key. Present only after a put with `ttlMs`. */
  readonly lease?: number;
}

/** The result of a delete. */
export interface DeleteOutcome {
  /** The store's revision after the call; unchanged when nothing was deleted. */
  readonly revision: number;
  /** How many keys were deleted. */
  readonly deleted: number;
  /** The deleted entries in path order, if requested. Reading it throws TooLarge if they exceed about 4 MiB. */
  readonly previous: readonly Entry[];
}

/** Result of one operation of a transaction. */
export type TxnResult =
  | ({ readonly kind: "get" } & GetOutcome)
  | ({ readonly kind: "list" } & Listing)
  | ({ readonly kind: "put" } & PutOutcome)
  | ({ readonly kind: "delete" } & DeleteOutcome)
  | ({ readonly kind: "txn" } & TxnOutcome);

/** The result of a transaction. */
export interface TxnOutcome {
  /** True if every compare was true and `then` was applied; false if `otherwise` was applied. */
  readonly succeeded: boolean;
  /** The store's revision after the transaction. */
  readonly revision: number;
  /** One result for each operation of the branch taken, in order. */
  readonly results: readonly TxnResult[];
}

export function getOutcome(response: GetResponse): GetOutcome {
  return { revision: Number(response.revision), entry: entryOf(response.entry) };
}

export function listing(response: ListResponse): Listing {
  return {
    revision: Number(response.revision),
    nodes: response.nodes.map((node) => ({
      path: node.path,
      entry: entryOf(node.entry),
      childCount: Number(node.childCount),
    })),
    more: response.more,
  };
}

export function putOutcome(response: PutResponse): PutOutcome {
  const outcome = {
    revision: Number(response.revision),
    path: response.path,
    previous: entryOf(response.previous),
  };
  return response.leaseId === 0n ? outcome : { ...outcome, lease: Number(response.leaseId) };
}

export function deleteOutcome(response: DeleteResponse): DeleteOutcome {
  return {
    revision: Number(response.revision),
    deleted: Number(response.deleted),
    previous: response.previous.map((entry) => new Entry(entry)),
  };
}

export function txnOutcome(response: TxnResponse): TxnOutcome {
  return {
    succeeded: response.succeeded,
    revision: Number(response.revision),
    results: response.results.map(txnResult),
  };
}

function txnResult({ result }: TxnOperationResult): TxnResult {
  switch (result.case) {
    case "get":
      return { kind: "get", ...getOutcome(result.value) };
    case "list":
      return { kind: "list", ...listing(result.value) };
    case "put":
      return { kind: "put", ...putOutcome(result.value) };
    case "delete":
      return { kind: "delete", ...deleteOutcome(result.value) };
    case "txn":
      return { kind: "txn", ...txnOutcome(result.value) };
    case undefined:
      throw new Internal("a transaction's result has a type that this client does not know");
  }
}
