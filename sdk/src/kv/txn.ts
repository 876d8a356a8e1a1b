import type { DeleteFields, LeaseChoice, ListOptions, MutationOptions, PutFields } from "./options.ts";

/** The relation a key's attribute must have to the given value. */
export type Relation = "equal" | "not-equal" | "less" | "greater";

/** The attribute to compare. For a missing key, all numbers are 0 and a value compare is false. */
export type CompareTarget =
  | { readonly attribute: "version" | "createRevision" | "modRevision" | "lease"; readonly number: number }
  | { readonly attribute: "value"; readonly bytes: string | Uint8Array };

/** One condition of a transaction, made by {@link compare}. */
export interface TxnCompare {
  readonly path: string;
  readonly recursive: boolean;
  readonly relation: Relation;
  readonly target: CompareTarget;
}

/** One operation of a transaction, made by {@link op}. */
export type TxnOp =
  | { readonly kind: "get"; readonly path: string; readonly revision: number }
  | { readonly kind: "list"; readonly path: string; readonly options: TxnListOptions }
  | {
      readonly kind: "put";
      readonly path: string;
      readonly value: string | Uint8Array;
      readonly options: PutFields & { readonly lease?: LeaseChoice | undefined };
    }
  | { readonly kind: "delete"; readonly path: string; readonly options: DeleteFields }
  | { readonly kind: "txn"; readonly spec: TxnBranches };

/** Builds a put operation. A lease ID given as a string is wrapped in an object, as `TxnOp` requires. */
export function putOperation(path: string, value: string | Uint8Array, fields: PutFields): TxnOp {
  const { lease, ...others } = fields;
  if (lease === undefined) return { kind: "put", path, value, options: others };
  const chosen =
    typeof lease === "string" && lease !== "session" ? { id: Number(lease), exactId: lease } : lease;
  return { kind: "put", path, value, options: { ...others, lease: chosen } };
}

/** Options of a list inside a transaction. */
export type TxnListOptions = Pick<ListOptions, "recursive" | "limit" | "after" | "keysOnly" | "revision">;

/** The conditions and the two branches of a transaction. */
export interface TxnBranches {
  /** `then` is applied if all compares are true, or if there are none. */
  readonly compares?: readonly TxnCompare[];
  /** Applied if every compare is true. */
  readonly then?: readonly TxnOp[] | undefined;
  /** Applied if any compare is false. */
  readonly otherwise?: readonly TxnOp[] | undefined;
}

/**
 * A transaction: one atomic change at one revision. The call's options can be given here or, as with other
 * calls, in a second argument.
 */
export interface TxnSpec extends TxnBranches, MutationOptions {}

/** A transaction issued internally by a recipe, such as a lock. */
export interface RecipeTxn extends TxnSpec {
  /**
   * Whether puts of empty values may exceed quotas and the space limit by a small reserve. This is for keys
   * that must be written before data can be deleted, such as the lock on a queue message.
   */
  readonly usesReserve?: true;
  /** Whether a sequential put with a lease is allowed while an etcd client's lock entry is below its path. */
  readonly waitsForEtcd?: true;
}

/** Whether a compare covers the key alone or, with `recursive`, the key and every key below it. */
export interface CompareOptions {
  readonly recursive?: boolean | undefined;
}
