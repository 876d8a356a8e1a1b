import { createHmac, randomBytes, timingSafeEqual } from "node:crypto";
import { escapedName, type PasswordRecord, unescapedName } from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";

// A login token contains its user and its expiry, signed with a key that is stored with the password. So a
// login writes nothing, every node can verify the token, and it becomes invalid with the password. No
// escaped name contains a "~".

const FIXED = "quorate_login";
const RENEWABLE = "quorate_renewable";

/** The sign-outs of one user that are remembered. A further one ends all of that user's logins instead. */
const ENDED_LOGINS_MAX = 1_000;

/** The contents of a token, not verified until {@link isValid} is called. */
export interface LoginToken {
  readonly user: string;
  /** Milliseconds since 1970. */
  readonly expiresMs: number;
  /** Whether each use extends the token's lifetime. See `TokenRenewals`. */
  readonly isRenewable: boolean;
  readonly signature: string;
}

/** Creates a token for a client that gave the user's password. */
export function newLoginToken(
  user: string,
  expiresMs: number,
  { tokenKey }: PasswordRecord,
  isRenewable = false,
): string {
  const signature = signatureOf({ user, expiresMs, isRenewable }, tokenKey);
  return [isRenewable ? RENEWABLE : FIXED, escapedName(user), expiresMs, signature].join("~");
}

/** Parses a login token. Returns undefined for any other kind of token. */
export function readLoginToken(token: string): LoginToken | undefined {
  const [kind, user = "", expires = "", signature = "", ...others] = token.split("~");
  const isRenewable = kind === RENEWABLE;
  if ((kind !== FIXED && !isRenewable) || others.length > 0 || !/^\d{1,15}$/.test(expires)) return undefined;
  return { user: unescapedName(user), expiresMs: Number(expires), isRenewable, signature };
}

/** Whether the token was issued for this password, and has not been ended. It may have expired. */
export function isValid(token: LoginToken, record: PasswordRecord): boolean {
  if (isEnded(token, record)) return false;
  const right = Buffer.from(signatureOf(token, record.tokenKey));
  const given = Buffer.from(token.signature);
  return given.length === right.length && timingSafeEqual(given, right);
}

/** Whether the token's holder has signed out. */
export function isEnded({ expiresMs }: LoginToken, { endedLogins }: PasswordRecord): boolean {
  return endedLogins?.includes(expiresMs) === true;
}

/** Returns a record for which the token is no longer valid. */
export function withEndedLogin(
  record: PasswordRecord,
  { expiresMs }: LoginToken,
  nowMs: number,
): PasswordRecord {
  // A node whose clock is behind accepts an expired token for a little longer.
  const endedLogins = (record.endedLogins ?? []).filter(
    (each) => each > nowMs - operationBounds.loginTtlMaxMs,
  );
  if (endedLogins.length < ENDED_LOGINS_MAX) return { ...record, endedLogins: [...endedLogins, expiresMs] };
  return { ...record, endedLogins: [], tokenKey: newTokenKey() };
}

/** Creates the key that signs the login tokens of one password. */
export function newTokenKey(): string {
  return randomBytes(32).toString("hex");
}

function signatureOf({ user, expiresMs, isRenewable }: Omit<LoginToken, "signature">, key: string): string {
  const signed = `${user}~${expiresMs}${isRenewable ? "~renewable" : ""}`;
  return createHmac("sha256", Buffer.from(key, "hex")).update(signed).digest("hex");
}
