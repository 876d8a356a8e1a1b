import type { LeaseId } from "@quorate/sdk";
import { wholeNumber } from "../../arguments/whole-number.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";

/**
 * Parses a lease id given as an argument.
 *
 * @throws CommandFailure (usage) when it is not one.
 */
export function leaseId(text: string, name = "ID"): LeaseId {
  return isLeaseId(text) ? text : (wholeNumber(name, text, 1) ?? 0);
}

/** Whether a value is a lease id: a positive number, or the text of a 64-bit integer that is not one. */
export function isLeaseId(value: unknown): value is LeaseId {
  if (typeof value === "number") return Number.isSafeInteger(value) && value > 0;
  if (typeof value !== "string" || !/^-?[1-9]\d{0,18}$/.test(value)) return false;
  const id = BigInt(value);
  return BigInt.asIntN(64, id) === id && (id < 0n || !Number.isSafeInteger(Number(id)));
}

/** The failure for a lease that does not exist. */
export function noSuchLease(id: LeaseId): CommandFailure {
  return new CommandFailure(exitCode.failed, `lease ${id}: no such lease`);
}
