import { randomBytes } from "node:crypto";

/** Generates the random ID of a new data directory, in hexadecimal. */
export function freshIncarnation(): string {
  return randomBytes(16).toString("hex");
}

/**
 * A random hexadecimal nonce for one process start. It is short because it only distinguishes starts from
 * copies of one directory.
 */
export function freshNonce(): string {
  return randomBytes(4).toString("hex");
}

/** The random id of a new history, 16 hexadecimal digits. */
export function freshHistoryId(): string {
  return randomBytes(8).toString("hex");
}
