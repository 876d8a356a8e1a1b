import { compareCalls, relationCalls } from "./arguments.ts";
import type { CompareOptions, CompareTarget, Relation, TxnCompare } from "./txn.ts";

/** The comparison operators for a numeric attribute of a key. */
export interface NumberCompare {
  equals(number: number): TxnCompare;
  notEquals(number: number): TxnCompare;
  lessThan(number: number): TxnCompare;
  greaterThan(number: number): TxnCompare;
}

/** The comparison operators for a key's value. Values are compared bytewise. */
export interface ValueCompare {
  equals(value: string | Uint8Array): TxnCompare;
  notEquals(value: string | Uint8Array): TxnCompare;
  lessThan(value: string | Uint8Array): TxnCompare;
  greaterThan(value: string | Uint8Array): TxnCompare;
}

type NumberAttribute = Exclude<CompareTarget["attribute"], "value">;

function numberCompare(attribute: NumberAttribute, path: string, recursive: boolean): NumberCompare {
  const related =
    (relation: Relation, { number: take }: (typeof relationCalls)["equals"]) =>
    (...args: [number: number]): TxnCompare => {
      const [taken] = take(...args);
      return { path, recursive, relation, target: { attribute, number: taken } };
    };
  return {
    equals: related("equal", relationCalls.equals),
    notEquals: related("not-equal", relationCalls.notEquals),
    lessThan: related("less", relationCalls.lessThan),
    greaterThan: related("greater", relationCalls.greaterThan),
  };
}

function valueCompare(path: string, recursive: boolean): ValueCompare {
  const related =
    (relation: Relation, { value: take }: (typeof relationCalls)["equals"]) =>
    (...args: [value: string | Uint8Array]): TxnCompare => {
      const [bytes] = take(...args);
      return { path, recursive, relation, target: { attribute: "value", bytes } };
    };
  return {
    equals: related("equal", relationCalls.equals),
    notEquals: related("not-equal", relationCalls.notEquals),
    lessThan: related("less", relationCalls.lessThan),
    greaterThan: related("greater", relationCalls.greaterThan),
  };
}

function numberComparer(attribute: NumberAttribute) {
  return (...args: [path: string, options?: CompareOptions]): NumberCompare => {
    const [key, { recursive = false }] = compareCalls[attribute](...args);
    return numberCompare(attribute, key, recursive);
  };
}

/**
 * Builds the conditions of a transaction, for example `compare.modRevision("/a").equals(7)`. Throws
 * InvalidArgument immediately for an invalid argument.
 */
export const compare = {
  /** The value of a key. */
  value: (...args: [path: string, options?: CompareOptions]): ValueCompare => {
    const [key, { recursive = false }] = compareCalls.value(...args);
    return valueCompare(key, recursive);
  },
  /** The version of a key: 1 when it is created, incremented by each change; 0 if it does not exist. */
  version: numberComparer("version"),
  /** The revision at which a key was created; 0 if it does not exist. */
  createRevision: numberComparer("createRevision"),
  /** The revision of the last change of a key; 0 if it does not exist. */
  modRevision: numberComparer("modRevision"),
  /** The lease that a key is attached to; 0 for none. */
  lease: numberComparer("lease"),
  /** True if the key exists or, with `recursive`, if it or any key below it does. */
  exists: (...args: [path: string, options?: CompareOptions]): TxnCompare => {
    const [key, { recursive = false }] = compareCalls.exists(...args);
    return numberCompare("version", key, recursive).notEquals(0);
  },
  /** True if the key does not exist and, with `recursive`, no key below it does either. */
  missing: (...args: [path: string, options?: CompareOptions]): TxnCompare => {
    const [key, { recursive = false }] = compareCalls.missing(...args);
    return numberCompare("version", key, recursive).equals(0);
  },
};
