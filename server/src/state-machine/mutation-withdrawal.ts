import type { CommandBody } from "./command.ts";
import { reject } from "./results/rejection.ts";
import type { ErrorResult, Result } from "./results/result.ts";

/**
 * The command that cancels (withdraws) a mutation. It revokes lease 0, which never exists, so it changes
 * nothing. When it is applied with the sequence number of an unapplied mutation, its error is stored as that
 * mutation's result, and the mutation can never be applied.
 */
export const withdrawal: CommandBody = { kind: "revoke", lease: 0 };

/**
 * The error message of a withdrawn mutation. It is part of the replicated state, so it must never change. A
 * new error code would instead stop members that do not know it.
 */
const withdrawn = "lease 0 does not exist";

/** Returns the result of a withdrawn mutation, which is the error for revoking lease 0. */
export function withdrawnResult(): ErrorResult {
  return reject("LEASE_NOT_FOUND", withdrawn);
}

/** Whether a mutation's result shows that it was withdrawn. */
export function isWithdrawn(result: Result): boolean {
  return result.kind === "error" && result.code === "LEASE_NOT_FOUND" && result.message === withdrawn;
}
