// How commands read their environment variables.
import { existsSync, readFileSync } from "node:fs";
import { decodeTextFile } from "./text-encoding.ts";

/** The environment variables of a process. */
export type Environment = Readonly<Record<string, string | undefined>>;

/** A setting from the environment. */
export interface Variable {
  readonly name: string;
  readonly text: string;
  /** Whether `text` is the path of a file that holds the value. */
  readonly isPath?: true;
}

/** The value of `--tls-ca` that selects the machine's trusted CAs instead of a file. */
export const SYSTEM_CAS = "system";

/** Returns the environment variable for a flag, such as `QUORATE_TLS_CA` for `tls-ca`. */
export function variableNameOf(flag: string): string {
  return `QUORATE_${flag.replaceAll("-", "_").toUpperCase()}`;
}

/** Returns the variable that stands in for a flag, or undefined if none is set. */
export function variableOf(flag: string, env: Environment): Variable | undefined {
  const file = flag === "token" ? tokenFileOf(env) : undefined;
  if (file !== undefined) return { name: "QUORATE_TOKEN_FILE", text: file, isPath: true };
  const name = variableNameOf(flag);
  const text = normalizeVariable(env[name]);
  return text === undefined ? undefined : { name, text };
}

/**
 * The token file, unless QUORATE_TOKEN overrides it. A container may have both from one secret, whose
 * rotation changes only the file. QUORATE_TOKEN_FILE_REPLACES tells that variable from one that a caller set.
 */
function tokenFileOf(env: Environment): string | undefined {
  const isUsed = normalizeVariable(env.QUORATE_TOKEN) === normalizeVariable(env.QUORATE_TOKEN_FILE_REPLACES);
  return isUsed ? normalizeVariable(env.QUORATE_TOKEN_FILE) : undefined;
}

/** Whether the text can be sent as a token. */
export function isToken(text: string): boolean {
  return /^[\x21-\x7e]+$/.test(text);
}

/** Reads the token in a file. Throws if the file is unreadable. */
export function tokenInFile(path: string): string {
  return decodeTextFile(readFileSync(path)).trim();
}

/**
 * Normalizes an environment variable; an empty one counts as unset. Env files are often passed on verbatim,
 * so quotes, whitespace and Windows line endings are stripped, unless the raw value is the name of an
 * existing file.
 */
export function normalizeVariable(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const trimmed = text.trim();
  const plain = /^(["'])(.*)\1$/s.exec(trimmed)?.[2] ?? trimmed;
  return (plain !== text && existsSync(text) ? text : plain) || undefined;
}
