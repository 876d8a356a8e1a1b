import { randomBytes } from "node:crypto";

/** The number of random bytes in a token. */
const TOKEN_BYTES = 32;

/** Generates the token of a cluster's first administrator. */
export function randomToken(): string {
  return `quorate_${randomBytes(TOKEN_BYTES).toString("hex")}`;
}
