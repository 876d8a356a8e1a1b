import type { CompareCommand, TxnCommand, TxnOperationCommand, Written } from "#proto";
import type { Compare, Relation, Txn, TxnOperation } from "../state-machine/command.ts";
import { leaseIdOf } from "../state-machine/leases/lease-id.ts";
import { keyFromBytes } from "./bytes.ts";
import { UnknownFormat } from "./command-format.ts";
import {
  deleteFromMessage,
  deleteToMessage,
  endFromBytes,
  endToWire,
  putFromMessage,
  putToMessage,
  rangeFromMessage,
  rangeToMessage,
} from "./operation-codec.ts";

/** Maps relations to their quorate.v1.Relation enum values. */
const relationNumbers: Record<Relation, number> = { equal: 1, notEqual: 2, less: 3, greater: 4 };

export function txnToMessage(txn: Txn): Written<TxnCommand> {
  return {
    $typeName: "quorate.v1.TxnCommand",
    compares: txn.compares.map(compareToMessage),
    then: txn.then.map(operationToMessage),
    otherwise: txn.otherwise.map(operationToMessage),
    usesReserve: txn.usesReserve === true,
    limitsValueReads: txn.limitsValueReads === true,
    limitsPastReads: txn.limitsPastReads === true,
  };
}

export function txnFromMessage(message: TxnCommand): Txn {
  return {
    kind: "txn",
    compares: message.compares.map(compareFromMessage),
    then: message.then.map(operationFromMessage),
    otherwise: message.otherwise.map(operationFromMessage),
    usesReserve: message.usesReserve || undefined,
    limitsValueReads: message.limitsValueReads || undefined,
    limitsPastReads: message.limitsPastReads || undefined,
  };
}

function operationToMessage(operation: TxnOperation): Written<TxnOperationCommand> {
  return { $typeName: "quorate.v1.TxnOperationCommand", operation: operationToCase(operation) };
}

function operationToCase(operation: TxnOperation): Written<TxnOperationCommand["operation"]> {
  switch (operation.kind) {
    case "range":
      return { case: "range", value: rangeToMessage(operation) };
    case "put":
      return { case: "put", value: putToMessage(operation) };
    case "delete":
      return { case: "deleteRange", value: deleteToMessage(operation) };
    case "txn":
      return { case: "txn", value: txnToMessage(operation) };
  }
}

function operationFromMessage({ operation }: TxnOperationCommand): TxnOperation {
  switch (operation.case) {
    case "range":
      return rangeFromMessage(operation.value);
    case "put":
      return putFromMessage(operation.value);
    case "deleteRange":
      return deleteFromMessage(operation.value);
    case "txn":
      return txnFromMessage(operation.value);
    case undefined:
      throw new UnknownFormat("a transaction with an operation of unknown kind");
  }
}

function compareToMessage(compare: Compare): Written<CompareCommand> {
  return {
    $typeName: "quorate.v1.CompareCommand",
    key: compare.key,
    rangeEnd: endToWire(compare.end),
    subtree: compare.subtree,
    relation: relationNumbers[compare.relation],
    target: targetToCase(compare.target),
  };
}

function targetToCase(target: Compare["target"]): Written<CompareCommand["target"]> {
  switch (target.kind) {
    case "value":
      return { case: "value", value: target.value };
    case "lease":
      return { case: "leaseId", value: BigInt(target.number) };
    case "version":
    case "createRevision":
    case "modRevision":
      return { case: target.kind, value: target.number };
  }
}

function compareFromMessage(message: CompareCommand): Compare {
  return {
    key: keyFromBytes(message.key),
    end: endFromBytes(message.rangeEnd),
    subtree: message.subtree,
    relation: relationFromNumber(message.relation),
    target: targetFromCase(message.target),
  };
}

function relationFromNumber(number: number): Relation {
  switch (number) {
    case relationNumbers.equal:
      return "equal";
    case relationNumbers.notEqual:
      return "notEqual";
    case relationNumbers.less:
      return "less";
    case relationNumbers.greater:
      return "greater";
    default:
      throw new UnknownFormat(`a compare with relation ${number}`);
  }
}

function targetFromCase(target: CompareCommand["target"]): Compare["target"] {
  switch (target.case) {
    case "value":
      return { kind: "value", value: new Uint8Array(target.value) };
    case "leaseId":
      return { kind: "lease", number: leaseIdOf(target.value) };
    case "version":
    case "createRevision":
    case "modRevision":
      return { kind: target.case, number: Number(target.value) };
    case undefined:
      throw new UnknownFormat("a compare with a target of unknown kind");
  }
}
