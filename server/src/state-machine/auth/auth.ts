import type { Command, CommandBody, Fence, Range, TxnOperation } from "../command.ts";
import { shownKey, subtreeEnd } from "../keys/key.ts";
import type { Mvcc } from "../keys/mvcc.ts";
import type { LeaseTable } from "../leases/lease.ts";
import type { LeaseId } from "../leases/lease-id.ts";
import { DEADLINES_LEVEL } from "../limits.ts";
import type { MemberTable } from "../members.ts";
import { reject } from "../results/rejection.ts";
import type { ErrorResult } from "../results/result.ts";
import {
  type AuthKind,
  authKey,
  authOnKey,
  authRecord,
  isAuthKey,
  type PasswordRecord,
  type Right,
  type TokenRecord,
} from "./auth-records.ts";
import { listNeeds, scopeBelow } from "./needs.ts";
import type { Scope } from "./rule-index.ts";
import { UserPermissions } from "./user-permissions.ts";

/**
 * Checks permissions against the replicated state. Commands are checked when they are applied, so that
 * revoking a permission also stops commands in flight. Reads are checked against the state that they read.
 *
 * Invariant: while authentication is on, a client's put, delete, transaction or read runs only if its user
 * has permission for all of it.
 */
export class Auth {
  readonly #mvcc: Mvcc;
  readonly #leases: LeaseTable;
  readonly #members: Pick<MemberTable, "clusterLevel">;
  /** Caches derived from the auth records. They are cleared whenever a record changes. */
  readonly #permissionsByUser = new Map<string, UserPermissions>();
  readonly #tokens = new Map<string, TokenRecord>();
  readonly #passwords = new Map<string, PasswordRecord>();
  #on: boolean | undefined;
  #hasUsers: boolean | undefined;
  #hasAdministrator: boolean | undefined;
  #version = 0;
  #stamp = Symbol();

  constructor(mvcc: Mvcc, leases: LeaseTable, members: Pick<MemberTable, "clusterLevel">) {
    this.#members = members;
    this.#mvcc = mvcc;
    this.#leases = leases;
  }

  /** Incremented whenever this object sees a change to a user, role or token. */
  get version(): number {
    return this.#version;
  }

  /**
   * Changes with `version`, and also differs between states. Keep this to detect a change: keeping the `Auth`
   * would hold the whole state in memory after a snapshot has replaced it.
   */
  get stamp(): symbol {
    return this.#stamp;
  }

  /** Whether authentication is on. */
  get isOn(): boolean {
    this.#on ??= this.#mvcc.get(authOnKey) !== undefined;
    return this.#on;
  }

  /** Whether there are any users: without them, the caller need not be identified. */
  get hasUsers(): boolean {
    const first = authKey("user", "");
    this.#hasUsers ??= this.#mvcc.live.count(first, subtreeEnd(first.slice(0, -1))) > 0;
    return this.#hasUsers;
  }

  /**
   * Whether a user may back up the hashes of passwords and tokens, which allow offline guessing. That takes an
   * administrator even while authentication is off, unless the cluster has none.
   */
  mayBackUp(user: string): boolean {
    if (this.person(user)?.isAdministrator === true) return true;
    if (this.isOn) return false;
    this.#hasAdministrator ??= this.#findsAdministrator();
    return !this.#hasAdministrator;
  }

  #findsAdministrator(): boolean {
    const first = authKey("user", "");
    const roles = new Set<string>();
    for (const key of this.#mvcc.live.from(first)) {
      if (!key.startsWith(first)) break;
      const entry = this.#mvcc.get(key);
      for (const role of entry === undefined ? [] : authRecord("user", entry.value).roles) roles.add(role);
    }
    return [...roles].some((role) => this.#record("role", role)?.administrator === true);
  }

  /** Clears the caches. Called when an auth record is written or deleted. */
  changed(): void {
    this.#version += 1;
    this.#stamp = Symbol();
    this.#on = undefined;
    this.#hasUsers = undefined;
    this.#hasAdministrator = undefined;
    this.#permissionsByUser.clear();
    this.#tokens.clear();
    this.#passwords.clear();
  }

  /** Returns a user's permissions, or undefined for an unknown user. */
  person(name: string): UserPermissions | undefined {
    const known = this.#permissionsByUser.get(name);
    if (known !== undefined) return known;
    const user = this.#record("user", name);
    const roles = user?.roles.flatMap((role) => this.#record("role", role) ?? []);
    const person =
      roles === undefined ? undefined : new UserPermissions(name, roles, user?.requestsPerSecondMax);
    // Unknown names are not cached, because their number is unbounded.
    if (person !== undefined) this.#permissionsByUser.set(name, person);
    return person;
  }

  /**
   * Returns the token with this SHA-256 hash, if its user exists. The caller must check the expiry, because
   * the state machine has no clock.
   */
  token(hash: string): TokenRecord | undefined {
    const known = this.#tokens.get(hash);
    if (known !== undefined) return known;
    const token = this.#record("token", hash);
    if (token === undefined || this.#record("user", token.user)?.id !== token.userId) return undefined;
    this.#tokens.set(hash, token);
    return token;
  }

  /** Returns a user's password record, or undefined if the user has no password or does not exist. */
  password(user: string): PasswordRecord | undefined {
    const known = this.#passwords.get(user);
    if (known !== undefined) return known;
    const password = this.#record("password", user);
    if (password === undefined || this.#record("user", user)?.id !== password.userId) return undefined;
    this.#passwords.set(user, password);
    return password;
  }

  #record<Kind extends AuthKind>(kind: Kind, name: string): ReturnType<typeof authRecord<Kind>> | undefined {
    const entry = this.#mvcc.get(authKey(kind, name));
    return entry === undefined ? undefined : authRecord(kind, entry.value);
  }

  /** Returns an error if `user` ("" for anonymous) may not execute the command or read. */
  check(user: string, body: CommandBody | Range, fence?: Fence): ErrorResult | undefined {
    if (!this.isOn || (user === "" && mayBeInternal(body))) return undefined;
    const person = this.person(user);
    if (person === undefined) return reject("PERMISSION_DENIED", unknown(user));
    if (person.isAdministrator) return undefined;
    for (const { key } of fence === undefined ? [] : [fence, ...(fence.others ?? [])]) {
      if (!person.may("list", scopeBelow(key))) return denied(person, "list", { key, recursive: true });
    }
    switch (body.kind) {
      case "put":
      case "delete":
      case "txn":
      case "range":
        for (const { right, scope } of listNeeds(body)) {
          if (!person.may(right, scope)) return denied(person, right, scope);
        }
        return this.#checkLeases(user, body);
      case "quota": {
        const scope = { key: body.key, recursive: true };
        return person.may("quota", scope) ? undefined : denied(person, "quota", scope);
      }
      case "grant":
        return body.restored === undefined ? undefined : this.checkAdministrator(user);
      case "revoke":
        return this.checkLease(user, body.lease, this.#leases.get(body.lease)?.isShared ? "write" : "delete");
      default:
        return reject("PERMISSION_DENIED", `${user} is not an administrator`);
    }
  }

  /**
   * Returns an error if the user may not use the lease or session. A shared lease requires `right` on all its
   * keys, as in etcd. Any other lease is restricted to its owner, if it has one. But a TTL belongs to its key,
   * so permissions on the keys also give access to the lease of a put with a TTL.
   */
  checkLease(user: string, id: LeaseId, right: Right | "none" = "write"): ErrorResult | undefined {
    if (!this.isOn) return undefined;
    const lease = this.#leases.get(id);
    if (lease?.isShared) {
      const { attached } = lease;
      if (right === "none" || attached === undefined || this.person(user)?.mayAll(right, attached))
        return undefined;
      return reject("PERMISSION_DENIED", `${user} has no permission to ${right} all keys of lease ${id}`);
    }
    const owner = lease?.owner ?? "";
    if (owner === "" || owner === user || this.person(user)?.isAdministrator === true) return undefined;
    const keys = lease?.deadlineMs === undefined ? undefined : lease.attached;
    const mayUseKeys =
      keys !== undefined && this.person(user)?.mayAll(right === "none" ? "list" : right, keys);
    if (mayUseKeys && this.#members.clusterLevel >= DEADLINES_LEVEL) return undefined;
    return reject(
      "PERMISSION_DENIED",
      `lease ${id} does not belong to ${user || "an unauthenticated client"}`,
    );
  }

  /**
   * Returns an error if the user may not revoke the session. A session with a secret can be ended only on its
   * own stream, which has presented the secret, or by an administrator.
   */
  checkRevoke({ user = "", sessionId, body }: Command): ErrorResult | undefined {
    if (!this.isOn || user === "" || body.kind !== "revoke" || body.lease === sessionId) return undefined;
    const secretHash = this.#leases.get(body.lease)?.secretHash ?? "";
    if (secretHash === "" || this.person(user)?.isAdministrator === true) return undefined;
    return reject(
      "PERMISSION_DENIED",
      `session ${body.lease} can be revoked only by its own client or an administrator`,
    );
  }

  /**
   * Rejects a grant for a non-administrator who already has half of the cluster's leases. Otherwise one user
   * could exhaust them. Checked on arrival rather than at apply time, because stored entries must keep
   * their meaning.
   */
  checkLeaseShare(user: string, { kind }: CommandBody): ErrorResult | undefined {
    if (kind !== "grant" || !this.#hasUsedHalfOfLimit(user, "leases")) return undefined;
    return reject(
      "LEASES_EXCEEDED",
      `${user} has reached the per-user limit of leases and sessions, half of the cluster's: revoke unused ones, or wait until some expire`,
    );
  }

  /** Like {@link checkLeaseShare}, for the results that the user's sessions retain. */
  checkResultShare(user: string): ErrorResult | undefined {
    if (!this.#hasUsedHalfOfLimit(user, "results")) return undefined;
    return reject(
      "SESSION_FULL",
      `the sessions of ${user} have reached the per-user limit of retained results, half of the cluster's: try again, or close sessions that retain many`,
    );
  }

  #hasUsedHalfOfLimit(user: string, limit: "leases" | "results"): boolean {
    return (
      this.isOn && this.#leases.hasUsedHalfOfLimit(user, limit) && this.person(user)?.isAdministrator !== true
    );
  }

  /** Returns an error if the user lacks `right` on the scope. */
  checkScope(user: string, right: Right, scope: Scope): ErrorResult | undefined {
    if (!this.isOn) return undefined;
    const person = this.person(user);
    if (person === undefined) return reject("PERMISSION_DENIED", unknown(user));
    return person.may(right, scope) ? undefined : denied(person, right, scope);
  }

  /** Returns an error unless the user may perform administrative operations. */
  checkAdministrator(user: string): ErrorResult | undefined {
    if (!this.isOn || this.person(user)?.isAdministrator === true) return undefined;
    return reject("PERMISSION_DENIED", user === "" ? unknown(user) : `${user} is not an administrator`);
  }

  #checkLeases(user: string, operation: TxnOperation): ErrorResult | undefined {
    if (operation.kind === "put") return this.checkLease(user, operation.lease);
    if (operation.kind !== "txn") return undefined;
    for (const inner of [...operation.then, ...operation.otherwise]) {
      const denial = this.#checkLeases(user, inner);
      if (denial !== undefined) return denial;
    }
    return undefined;
  }
}

/**
 * Whether a command without a user can be an internal command. The kinds in `clientOnlyKinds` never are: such
 * a request may have arrived before authentication was enabled, and is rejected if it is applied afterwards.
 */
function mayBeInternal(body: CommandBody | Range): boolean {
  return body.kind === "grant" ? body.restored === undefined : !clientOnlyKinds.has(body.kind);
}

const clientOnlyKinds: ReadonlySet<(CommandBody | Range)["kind"]> = new Set([
  ...(["put", "delete", "txn", "range", "quota", "alarm", "raise", "import"] as const),
]);

function unknown(user: string): string {
  return user === "" ? "this call requires credentials" : `there is no user ${user}`;
}

function denied({ name }: UserPermissions, right: Right, { key, recursive }: Scope): ErrorResult {
  const path = isAuthKey(key)
    ? "reserved keys"
    : `${shownKey(key) || "/"}${recursive ? " and everything below it" : ""}`;
  const what = right === "quota" ? "set the quota of" : right;
  return reject("PERMISSION_DENIED", `${name} has no permission to ${what} ${path}`);
}
