import { hash, randomBytes } from "node:crypto";
import type { TokenRecord } from "../../state-machine/index.ts";

/** Number of random bytes in a token, and in the non-secret ID that is displayed in its place. */
const TOKEN_BYTES = 32;
const ID_BYTES = 6;
/** Makes a leaked token recognizable in a log or a repository. */
const TOKEN_PREFIX = "quorate_";

/** A new token. */
export interface NewToken {
  /** The token itself: shown to its owner once, and stored nowhere. */
  readonly secret: string;
  /** The token's SHA-256, which the cluster stores. */
  readonly hash: string;
  readonly record: TokenRecord;
}

/** Creates a token for a user, valid for `ttlMs` milliseconds; 0 for ever. */
export function newToken(user: string, userId: string, note: string, ttlMs: number): NewToken {
  const secret = `${TOKEN_PREFIX}${randomBytes(TOKEN_BYTES).toString("hex")}`;
  const createdMs = Date.now();
  const expiresMs = ttlMs === 0 ? 0 : createdMs + ttlMs;
  const text = Buffer.from(note, "utf8").toString("latin1");
  const id = randomBytes(ID_BYTES).toString("hex");
  return { secret, hash: hashOf(secret), record: { id, user, userId, note: text, createdMs, expiresMs } };
}

/** The SHA-256 under which the cluster stores a token. */
export function hashOf(token: string): string {
  return hash("sha256", token);
}
