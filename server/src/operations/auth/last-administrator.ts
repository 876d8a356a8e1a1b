import { RequestError } from "../errors.ts";
import type { AuthStore } from "./auth-store.ts";
import type { Caller } from "./callers.ts";

/** A change that may remove an administrator's role or credentials. */
export type Loss =
  /** The user has only these roles afterwards; none if it is deleted. */
  | { readonly user: string; readonly roles: readonly string[] }
  /** The role no longer grants administrator rights. */
  | { readonly role: string }
  /** The token with this hash is deleted. */
  | { readonly tokenHash: string }
  /** The user's password is removed. */
  | { readonly passwordOf: string };

/**
 * Checks that, while authentication is enabled, at least one administrator can still authenticate after a
 * change: with a stored token or password, or with the caller's current external credentials, such as a
 * certificate.
 * @throws RequestError if no such administrator would remain.
 */
export async function checkAdministratorIsLeft(store: AuthStore, caller: Caller, loss: Loss): Promise<void> {
  if (!store.isOn) return;
  const administrators = await administratorsAfter(store, loss);
  if (administrators.size === 0) {
    throw new RequestError("INVALID_ARGUMENT", "no administrator would be left: create another one first");
  }
  if (caller.tokenHash === undefined && administrators.has(caller.user)) return;
  const nowMs = Date.now();
  const tokens = await store.all("token");
  const hasToken = tokens.some(
    ({ name, record }) =>
      !("tokenHash" in loss && loss.tokenHash === name) &&
      administrators.get(record.user) === record.userId &&
      (record.expiresMs === 0 || record.expiresMs > nowMs),
  );
  if (hasToken) return;
  const passwords = await store.all("password");
  const hasPassword = passwords.some(
    ({ name, record }) =>
      !("passwordOf" in loss && loss.passwordOf === name) && administrators.get(name) === record.userId,
  );
  if (hasPassword) return;
  throw new RequestError(
    "INVALID_ARGUMENT",
    "no administrator would be left with a token or password: create another token first",
  );
}

/** Returns the users that would be administrators after the change, with their IDs. */
async function administratorsAfter(store: AuthStore, loss: Loss): Promise<ReadonlyMap<string, string>> {
  const roles = new Set(
    (await store.all("role"))
      .filter(({ name, record }) => record.administrator && !("role" in loss && loss.role === name))
      .map(({ name }) => name),
  );
  return new Map(
    (await store.all("user")).flatMap(({ name, record }) => {
      const has = "user" in loss && loss.user === name ? loss.roles : record.roles;
      return has.some((role) => roles.has(role)) ? [[name, record.id] as const] : [];
    }),
  );
}
