import { type AuthStore, hasModRevision, type Named, putOf } from "../../../operations/auth/auth-store.ts";
import type { Caller } from "../../../operations/auth/callers.ts";
import { authKey, authValue } from "../../../state-machine/index.ts";
import { etcdError } from "../errors.ts";

/**
 * Maximum attempts when the record is changed concurrently. Each failure means that another call succeeded.
 */
const ATTEMPTS_MAX = 100;

type Kind = "user" | "role";
type RecordOf<Of extends Kind> = Named<Of>["record"];

/**
 * Updates a user or role with compare-and-swap, so that concurrent calls cannot undo each other and restore a
 * revoked permission. `change` is called on each attempt with the record, or with undefined if there is none.
 * It returns undefined to leave the record unchanged.
 * @throws EtcdError after too many conflicts, and any error that `change` throws.
 */
export async function changeRecord<Of extends Kind>(
  store: AuthStore,
  caller: Caller,
  [kind, name]: readonly [Of, string],
  change: (before: RecordOf<Of> | undefined) => RecordOf<Of> | undefined | Promise<RecordOf<Of>>,
): Promise<void> {
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    await store.catchUp();
    const before = store.find(kind, name);
    const after = await change(before?.record);
    if (after === undefined) return;
    const key = authKey(kind, name);
    const isUnchanged = hasModRevision(key, before?.modRevision ?? 0);
    if (await store.write(caller, [isUnchanged], [putOf(key, authValue<Of>(after))])) return;
  }
  throw etcdError("tooManyRequests");
}

/** Returns a user's roles. A record written by an older version may still list a deleted role. */
export function rolesOf(store: AuthStore, user: string): string[] {
  const roles = store.find("user", user)?.record.roles ?? [];
  return roles.filter((role) => store.find("role", role) !== undefined).sort();
}

/** @throws EtcdError unless the user is an administrator. */
export function checkAdministrator(store: AuthStore, user: string): void {
  if (store.isOn && !store.isAdministrator(user)) throw etcdError("permissionDenied");
}
