import type { Balances, BankCall } from "../models/bank.ts";
import type { CounterCall } from "../models/counter.ts";
import type { CustomCall } from "../models/custom.ts";
import type { LockCall } from "../models/lock.ts";
import type { Access, MultiRegisterCall } from "../models/multi-register.ts";
import type { MutexCall } from "../models/mutex.ts";
import { jsonOf } from "../models/outputs.ts";
import type { QueueCall } from "../models/queue.ts";
import type { SemaphoreCall } from "../models/semaphore.ts";
import { canonical } from "./canonical.ts";
import { isMap } from "./event.ts";
import { HistoryError } from "./history-error.ts";
import type { Invocation } from "./invocation.ts";
import type { Notes } from "./notes.ts";
import type { CallOutcome } from "./operations.ts";
import {
  argumentOf,
  list,
  map,
  partitionOf,
  readOr,
  returnedBy,
  succeededOf,
  unknownFunction,
  wholeNumber,
} from "./values.ts";

/** Decodes any function. The output is the completion's `result`, if it has one, or else its value. */
export function decodeCustomCall(invocation: Invocation, outcome: CallOutcome): CustomCall {
  const { invoke, completion } = invocation;
  const output = asJson(completion?.event.result ?? completion?.event.value);
  const input = asJson(invoke.value);
  return { f: invoke.f, key: partitionOf(invocation), input, output: outcome === "ok" ? output : undefined };
}

/** Turns the large integers of EDN into text, and rejects those of JSON, which have lost their precision. */
function asJson(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(asJson);
  if (isMap(value))
    return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, asJson(part)]));
  if (typeof value === "string" || Number.isSafeInteger(value)) return value === 0 ? 0 : value;
  canonical(value);
  return value === null ? null : JSON.parse(jsonOf(value));
}

/** Decodes `add` and `read` of whole numbers. */
export function decodeCounterCall(invocation: Invocation, outcome: CallOutcome, notes: Notes): CounterCall {
  const { invoke, line, completion } = invocation;
  const key = partitionOf(invocation);
  switch (invoke.f) {
    case "add":
      return { f: "add", key, value: wholeNumber(argumentOf(invocation), line) };
    case "read":
      if (outcome === "unknown") return { f: "read", key, value: 0 };
      return {
        f: "read",
        key,
        value: wholeNumber(readOr(0, invocation, notes), completion?.line ?? line),
      };
    default:
      throw unknownFunction(invocation, "add or read");
  }
}

/** Decodes `enqueue` and `dequeue`, which returns null when the queue is empty. */
export function decodeQueueCall(invocation: Invocation, outcome: CallOutcome): QueueCall {
  const { invoke, line } = invocation;
  const key = partitionOf(invocation);
  switch (invoke.f) {
    case "enqueue": {
      const value = argumentOf(invocation);
      if (value === null || value === undefined) {
        throw new HistoryError(line, 'expected the value to enqueue in "value" or "input", other than null');
      }
      return { f: "enqueue", key, value: canonical(value) };
    }
    case "dequeue": {
      const value = returnedBy(invocation, outcome);
      return { f: "dequeue", key, value: value === undefined ? undefined : canonical(value) };
    }
    default:
      throw unknownFunction(invocation, "enqueue or dequeue");
  }
}

/** Decodes `acquire` and `release`, with the holder as value, or none. */
export function decodeMutexCall(invocation: Invocation): MutexCall {
  const { f } = invocation.invoke;
  if (f !== "acquire" && f !== "release") throw unknownFunction(invocation, "acquire or release");
  const holder = argumentOf(invocation);
  return {
    f,
    key: partitionOf(invocation),
    holder: holder === null || holder === undefined ? "" : canonical(holder),
  };
}

/**
 * Decodes `acquire`, which returns a fencing token, and `write` and `release`, which take one. A rejected
 * write is an `ok` event with `result: false`.
 */
export function decodeLockCall(invocation: Invocation, outcome: CallOutcome): LockCall {
  const { invoke, line, completion } = invocation;
  const key = partitionOf(invocation);
  switch (invoke.f) {
    case "acquire": {
      const token = returnedBy(invocation, outcome);
      return {
        f: "acquire",
        key,
        token: token === undefined ? undefined : wholeNumber(token, completion?.line ?? line),
      };
    }
    case "write":
    case "confirm": {
      const accepted = outcome === "ok" && succeededOf(invocation) ? true : undefined;
      const kind = invoke.f === "confirm" ? ({ byLease: true } as const) : {};
      return { f: "write", key, token: wholeNumber(argumentOf(invocation), line), accepted, ...kind };
    }
    case "release":
      return { f: "release", key, token: wholeNumber(argumentOf(invocation), line) };
    default:
      throw unknownFunction(invocation, "acquire, write, confirm or release");
  }
}

/** Decodes `acquire` and `release` of a number of permits, 1 without a value. */
export function decodeSemaphoreCall(invocation: Invocation): SemaphoreCall {
  const { f } = invocation.invoke;
  if (f !== "acquire" && f !== "release") throw unknownFunction(invocation, "acquire or release");
  const permits = wholeNumber(argumentOf(invocation) ?? 1, invocation.line, 1);
  return { f, key: partitionOf(invocation), permits };
}

/** Parses a map of account balances. Throws a HistoryError unless every balance is a non-negative integer. */
export function balancesOf(value: unknown, line: number): Balances {
  return [...map(value, line)].map(([account, balance]) => [account, wholeNumber(balance, line)] as const);
}

/**
 * Decodes `transfer` of `{from, to, amount}`, ok with `result: false` when the balance was too low, and
 * `read` of all balances.
 */
export function decodeBankCall(invocation: Invocation, outcome: CallOutcome): BankCall {
  const { invoke, line, completion } = invocation;
  const key = partitionOf(invocation);
  switch (invoke.f) {
    case "transfer": {
      const fields = map(argumentOf(invocation), line);
      const account = (name: string): string => {
        const value = fields.get(name);
        if (typeof value === "string" || typeof value === "number") return String(value);
        throw new HistoryError(line, `expected an account name or number in "${name}"`);
      };
      return {
        f: "transfer",
        key,
        from: account("from"),
        to: account("to"),
        amount: wholeNumber(fields.get("amount"), line, 0),
        succeeded: outcome === "unknown" ? undefined : succeededOf(invocation),
      };
    }
    case "read": {
      const balances = returnedBy(invocation, outcome);
      return {
        f: "read",
        key,
        balances: balances === undefined ? [] : balancesOf(balances, completion?.line ?? line),
      };
    }
    default:
      throw unknownFunction(invocation, "transfer or read");
  }
}

/**
 * Decodes a `txn` such as `[["r", register, value], ["w", register, value]]`. A standalone read or write is
 * also treated as a transaction.
 */
export function decodeMultiRegisterCall(invocation: Invocation, outcome: CallOutcome): MultiRegisterCall {
  const { invoke, line, completion } = invocation;
  if (invoke.f !== "txn") throw unknownFunction(invocation, "txn");
  const key = partitionOf(invocation);
  // Reads have their values only in the completion; with an unknown outcome they constrain nothing.
  const invoked = list(invoke.value, line).map((access) => accessOf(access, line, false));
  if (outcome === "unknown") {
    return { f: "txn", key, accesses: invoked.filter(({ f }) => f === "write") };
  }
  const completionLine = completion?.line ?? line;
  const accesses = list(returnedBy(invocation, outcome), completionLine).map((one) =>
    accessOf(one, completionLine, true),
  );
  const repeated =
    accesses.length === invoked.length &&
    accesses.every(({ f, register, value }, at) => {
      const before = invoked[at];
      return f === before?.f && register === before.register && (f === "read" || value === before.value);
    });
  if (repeated) return { f: "txn", key, accesses };
  throw new HistoryError(completionLine, `expected the reads and writes of line ${line}, in the same order`);
}

function accessOf(access: unknown, line: number, isResult: boolean): Access {
  const [f, register, value, ...rest]: readonly unknown[] = list(access, line);
  const name = typeof f === "string" && rest.length === 0 ? f.replace(/^:/, "") : "";
  if ((name === "r" || name === "read") && (value !== undefined || !isResult))
    return { f: "read", register: canonical(register), value: canonical(value) };
  if ((name === "w" || name === "write") && value !== undefined)
    return { f: "write", register: canonical(register), value: canonical(value) };
  throw new HistoryError(
    line,
    `expected ["r", register, value] or ["w", register, value], found ${canonical(access)}`,
  );
}
