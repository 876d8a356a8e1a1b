import { isDeepStrictEqual } from "node:util";
import { BadArgument, unexpected } from "../arguments/bad-argument.ts";
import { argument, type Call, call, options } from "../arguments/call.ts";
import { condition, type OptionReader, optionsOf } from "../arguments/option-reader.ts";
import {
  bytesOrText,
  flag,
  listOf,
  oneOf,
  optional,
  type Reader,
  readAt,
  text,
  wholeNumber,
} from "../arguments/readers.ts";
import { unknownOption } from "../arguments/unknown-option.ts";
import { bounds } from "../bounds.ts";
import { InvalidArgument } from "../errors/quorate-error.ts";
import { deleteFields, mutationOptions, notInTxn, putFields, txnListOptions } from "./option-readers.ts";
import type { MutationOptions } from "./options.ts";
import {
  type CompareTarget,
  putOperation,
  type TxnBranches,
  type TxnCompare,
  type TxnOp,
  type TxnSpec,
} from "./txn.ts";

const relation = oneOf("equal", "not-equal", "less", "greater");
const attribute = oneOf("value", "version", "createRevision", "modRevision", "lease");
const kind = oneOf("get", "list", "put", "delete", "txn");

/**
 * Validates a transaction, and limits its total number of operations and compares. Without the limit,
 * validating a cyclic or heavily repeated structure would never finish.
 */
class TxnReading {
  #parts = 0;
  #depth = 0;

  /** Validators for a transaction's compares and its two branches. */
  readonly branches = {
    compares: condition(
      this.#partsOf((value) => compareOf(value)),
      "use compare.missing(path) for a missing key, or pass []",
    ),
    then: this.#partsOf((value) => this.operation(value)),
    otherwise: this.#partsOf((value) => this.operation(value)),
  };
  readonly #nested: Reader<TxnBranches> = optionsOf<TxnBranches>(this.branches, notInTxn);

  #partsOf<T>(reader: Reader<T>): Reader<T[]> {
    return listOf((value) => {
      this.#parts += 1;
      if (this.#parts > bounds.txnPartsMax) {
        throw new BadArgument(`the transaction has more than ${bounds.txnPartsMax} operations and compares`, {
          tooLarge: true,
        });
      }
      return reader(value);
    }, bounds.txnPartsMax);
  }

  /** Reads one operation. */
  operation(value: unknown): TxnOp {
    const given = objectOf(value, "an operation made by `op`");
    const chosen = readAt(kind, Reflect.get(given, "kind"), ".kind");
    const fields = fieldsOfObject(given, operationFields[chosen]);
    const read = <T>(name: string, reader: Reader<T>): T => readAt(reader, fields(name), `.${name}`);
    switch (chosen) {
      case "get":
        return {
          kind: chosen,
          path: read("path", text),
          revision: read("revision", optional(wholeNumber)) ?? 0,
        };
      case "list":
        return { kind: chosen, path: read("path", text), options: read("options", txnListOptions) };
      case "put":
        return putOperation(read("path", text), read("value", bytesOrText), read("options", putFields));
      case "delete":
        return { kind: chosen, path: read("path", text), options: read("options", deleteFields) };
      case "txn":
        return { kind: chosen, spec: read("spec", (spec) => this.#readNested(spec)) };
    }
  }

  #readNested(spec: unknown): TxnBranches {
    this.#depth += 1;
    if (this.#depth > bounds.txnDepthMax) {
      throw new BadArgument(`transactions are nested more than ${bounds.txnDepthMax} levels deep`);
    }
    const branches = this.#nested(spec);
    this.#depth -= 1;
    return branches;
  }
}

/** The known field names of operations, compares and compare targets. */
const operationFields = {
  get: ["kind", "path", "revision"],
  list: ["kind", "path", "options"],
  put: ["kind", "path", "value", "options"],
  delete: ["kind", "path", "options"],
  txn: ["kind", "spec"],
};
const compareFields = ["path", "recursive", "relation", "target"];
const targetFields = ["attribute", "bytes", "number"];

function objectOf(value: unknown, expected: string): object {
  if (typeof value !== "object" || value === null) throw unexpected(expected, value);
  return value;
}

/** Returns a reader of an object's fields. Rejects unknown ones. */
function fieldsOfObject(value: object, known: readonly string[]): (name: string) => unknown {
  for (const name of Object.keys(value)) {
    if (!known.includes(name)) throw unknownOption(name, known, notInTxn.get(name));
  }
  return (name) => Reflect.get(value, name);
}

function compareOf(value: unknown): TxnCompare {
  const fields = fieldsOfObject(
    objectOf(value, "a condition made by `compare`, as in compare.value(path).equals(value)"),
    compareFields,
  );
  return {
    path: readAt(text, fields("path"), ".path"),
    recursive: readAt(optional(flag), fields("recursive"), ".recursive") ?? false,
    relation: readAt(relation, fields("relation"), ".relation"),
    target: readAt(targetOf, fields("target"), ".target"),
  };
}

function targetOf(value: unknown): CompareTarget {
  const fields = fieldsOfObject(objectOf(value, "what to compare"), targetFields);
  const chosen = readAt(attribute, fields("attribute"), ".attribute");
  return chosen === "value"
    ? { attribute: chosen, bytes: readAt(bytesOrText, fields("bytes"), ".bytes") }
    : { attribute: chosen, number: readAt(wholeNumber, fields("number"), ".number") };
}

/** Validates an operation built with `op`. */
export const txnOp: Reader<TxnOp> = (value) => new TxnReading().operation(value);

/** Validates a transaction's compares and branches, excluding call options. */
export const txnBranches = txnReader((branches) => optionsOf<TxnBranches>(branches, notInTxn));

/** Validates a transaction, including any call options given in the same object. */
const txnSpec = txnReader((branches) =>
  optionsOf<TxnSpec>({ ...branches, ...mutationOptions.readers }, notInTxn),
);

function txnReader<Spec extends TxnBranches>(
  readerOf: (branches: TxnReading["branches"]) => OptionReader<Spec>,
): OptionReader<Spec> {
  const read = (value: unknown): Spec => {
    if (value === undefined) throw unexpected("a transaction: { compares, then, otherwise }", value);
    return readerOf(new TxnReading().branches)(value);
  };
  return Object.assign(read, { readers: readerOf(new TxnReading().branches).readers });
}

const txnOptions = optionsOf<MutationOptions>(mutationOptions.readers, notInTxn);
const specAndOptions = call("txn", argument("spec", txnSpec), options(txnOptions));

/**
 * The options of `txn` may be given in its spec or as a second argument, which takes precedence. Two different
 * fences are rejected, since only one could be checked.
 */
export const txnCall: Call<[spec: TxnBranches, options: MutationOptions]> = Object.assign(
  (...args: readonly unknown[]): [TxnBranches, MutationOptions] => {
    const [{ compares, then, otherwise, ...inside }, behind] = specAndOptions(...args);
    if ("fence" in inside && "fence" in behind && !isDeepStrictEqual(inside.fence, behind.fence)) {
      throw new InvalidArgument("txn: the spec and the options have different fences; pass only one");
    }
    const branches = compares === undefined ? { then, otherwise } : { compares, then, otherwise };
    return [branches, { ...inside, ...behind }];
  },
  { parameters: specAndOptions.parameters },
);
