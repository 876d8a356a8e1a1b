import { randomBytes } from "node:crypto";

/** Generates the random ID of a new data directory, in hexadecimal. */
export function newIncarnation(): string {
  return randomBytes(16).toString("hex");
}

/**
 * Generates a random hexadecimal nonce for this process start. It can be short, because it only needs to tell
 * apart processes started from copies of the same directory.
 */
export function newNonce(): string {
  return randomBytes(4).toString("hex");
}

/** Generates a random history ID of 16 hexadecimal digits. */
export function newHistoryId(): string {
  return randomBytes(8).toString("hex");
}
