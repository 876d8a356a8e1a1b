import { readFileSync } from "node:fs";
import { type PemKind, pemOf } from "#common/pem";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";

export type { PemKind };

/**
 * Reads a TLS file with the same parser as the server.
 *
 * @throws CommandFailure (usage) prefixed with `prefix`, with the system error, if any, as its cause.
 */
export function readPem(path: string, kind: PemKind, prefix = ""): string {
  try {
    return pemOf(readFileSync(path), kind);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    const isSystemError = cause instanceof Error && "code" in cause;
    const named = isSystemError && reason.includes(path) ? reason : `${path}: ${reason}`;
    throw new CommandFailure(exitCode.usage, `${prefix}${named}`, isSystemError ? { cause } : undefined);
  }
}
