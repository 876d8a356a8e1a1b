import type { LeaseId } from "#sdk";
import { argumentName } from "../../arguments/argument-name.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The positional argument that names a lease. */
export const leaseIdArgument = {
  describe: "The lease ID, in decimal or as hexadecimal with the prefix 0x",
  required: true,
  completes: "lease",
} as const;

/**
 * Parses a lease ID given as an argument, in decimal or, after `0x`, in hexadecimal. etcdctl and lock entries
 * omit that prefix, but it is required here because some hexadecimal IDs have only decimal digits.
 *
 * @throws CommandFailure (usage) when it is not one.
 */
export function leaseId(text: string, name = "ID"): LeaseId {
  const [, prefix, digits = ""] = /^(0x)?([\da-f]{1,16})$/i.exec(text) ?? [];
  if (prefix === undefined && /[a-f]/i.test(digits)) {
    throw new CommandFailure(
      exitCode.usage,
      `${argumentName(name)}: "${text}" is not a whole number in decimal; for a hexadecimal ID from etcdctl, write 0x${digits}`,
    );
  }
  const decimal = prefix === undefined ? text : String(BigInt.asIntN(64, BigInt(text)));
  return isLeaseId(decimal) ? decimal : (wholeNumber(name, decimal, 1) ?? 0);
}

/** Whether a value is a lease ID: a positive number, or a string for any other 64-bit integer. */
export function isLeaseId(value: unknown): value is LeaseId {
  if (typeof value === "number") return Number.isSafeInteger(value) && value > 0;
  if (typeof value !== "string" || !/^-?[1-9]\d{0,18}$/.test(value)) return false;
  const id = BigInt(value);
  return BigInt.asIntN(64, id) === id && (id < 0n || !Number.isSafeInteger(Number(id)));
}

/** Builds the error for a lease that does not exist. */
export function noSuchLease(id: LeaseId): CommandFailure {
  return new CommandFailure(exitCode.failed, `lease ${id}: no such lease`);
}
