import { bounds } from "../../bounds.ts";
import { hashOf, newToken } from "../../node/tokens/new-token.ts";
import {
  authKey,
  authOnKey,
  authValue,
  inheritedUsersKey,
  type RoleRecord,
  type TokenRecord,
} from "../../state-machine/index.ts";
import { operationBounds } from "../bounds.ts";
import { RequestError } from "../errors.ts";
import {
  type AuthStore,
  deleteOf,
  exists,
  hasModRevision,
  type Named,
  putOf,
  randomName,
} from "./auth-store.ts";
import type { Caller } from "./callers.ts";
import { checkAdministratorIsLeft } from "./last-administrator.ts";
import { checkedName } from "./names.ts";

/** Maximum length of a token's note. */
const NOTE_CHARACTERS_MAX = 256;
/** Maximum attempts at a change that conflicts with concurrent changes. */
const ATTEMPTS_MAX = 5;
/**
 * Maximum number of tokens deleted together with their user. Any remaining tokens are invalid once the user
 * is gone.
 */
const TOKENS_WITH_USER_MAX = 100;
/** Maximum number of users from which a deleted role is removed per transaction. */
const USERS_AT_A_TIME = 100;

/** The options of {@link AuthAdministration.enable}. */
export interface EnableOptions {
  /** The name of the administrator role, by default `administrator`. */
  readonly role?: string;
  /** The hash of the token in `--root-token-file`, if the administrator is to get that token too. */
  readonly rootToken?: string | undefined;
}

/**
 * Changes users, roles and tokens. The state machine rejects a change unless its caller is an administrator
 * when it is applied.
 */
export class AuthAdministration {
  readonly #store: AuthStore;
  readonly #needsAuthentication: boolean;

  constructor(store: AuthStore, needsAuthentication = false) {
    this.#store = store;
    this.#needsAuthentication = needsAuthentication;
  }

  /**
   * Enables authentication and creates the first administrator. `tokenHash` is the SHA-256 of a token that
   * the caller generated. If it is "", a token is generated and returned. If it is undefined, the
   * administrator gets no token and logs in by other means.
   */
  async enable(
    user: string,
    tokenHash: string | undefined,
    { role, rootToken }: EnableOptions = {},
  ): Promise<{ readonly user: string; readonly token: string }> {
    const name = checkedName(user, "a user");
    if (tokenHash && !/^[0-9a-f]{64}$/.test(tokenHash)) {
      throw new RequestError("INVALID_ARGUMENT", "a token's hash must be 64 hexadecimal digits");
    }
    const generated = tokenHash === "" ? newToken(name, "", "", 0) : undefined;
    const hashes = tokenHash === undefined ? [] : [generated?.hash ?? tokenHash];
    await this.#retryOnConflict(async () => {
      if (this.#store.isOn) {
        // The same call may come again when its first response was lost.
        if (tokenHash && this.#store.find("token", tokenHash)?.record.user === name) return true;
        throw alreadyOn;
      }
      const isMissing = rootToken !== undefined && this.#store.find("token", rootToken) === undefined;
      return this.#store.enableAuth(name, [...new Set(isMissing ? [...hashes, rootToken] : hashes)], role);
    });
    return { user: name, token: generated?.secret ?? "" };
  }

  async disable(caller: Caller): Promise<void> {
    if (this.#needsAuthentication) {
      throw new RequestError(
        "INVALID_ARGUMENT",
        "without authentication, this node would serve only its own machine: to open the cluster to everybody who can reach it, first restart each node with --insecure",
      );
    }
    await this.#store.write(caller, [], [deleteOf(authOnKey), deleteOf(inheritedUsersKey)]);
  }

  /**
   * Creates or updates a user. `rate` is the user's limit in requests per second, or 0 for the default.
   * `ifModRevision` and the result are as in `setRole`.
   */
  async setUser(
    caller: Caller,
    user: string,
    roles: readonly string[],
    rate = 0,
    ifModRevision?: number,
  ): Promise<boolean> {
    const name = checkedName(user, "a user");
    const wanted = [...new Set(roles.map((role) => checkedName(role, "a role")))];
    const limits = rate === 0 ? {} : { requestsPerSecondMax: rate };
    return await this.#replaceRecord("user", name, ifModRevision, async (before) => {
      checkFreeSpace(
        this.#store.count("user") + (before === undefined ? 1 : 0),
        operationBounds.authNamesMax,
        "users",
      );
      const missing = wanted.find((role) => this.#store.find("role", role) === undefined);
      if (missing !== undefined) throw new RequestError("INVALID_ARGUMENT", `there is no role ${missing}`);
      const key = authKey("user", name);
      const id = before?.record.id ?? randomName(8);
      if (before === undefined) await this.#store.endLeasesOfDeleted(name, caller);
      await checkAdministratorIsLeft(this.#store, caller, { user: name, roles: wanted });
      return this.#store.write(
        caller,
        [
          hasModRevision(key, before?.modRevision ?? 0),
          ...wanted.map((role) => exists(authKey("role", role))),
        ],
        [putOf(key, authValue<"user">({ id, roles: wanted, ...limits }))],
      );
    });
  }

  async deleteUser(caller: Caller, user: string): Promise<void> {
    const name = checkedName(user, "a user");
    await this.#retryOnConflict(async () => {
      await checkAdministratorIsLeft(this.#store, caller, { user: name, roles: [] });
      const tokens = (await this.#store.all("token")).filter(({ record }) => record.user === name);
      return this.#store.write(
        caller,
        [],
        [
          authKey("user", name),
          authKey("password", name),
          ...tokens.slice(0, TOKENS_WITH_USER_MAX).map((token) => authKey("token", token.name)),
        ].map(deleteOf),
      );
    });
  }

  /**
   * Sets a role, and resolves to whether it was set. If given, `ifModRevision` must match the role's mod
   * revision; 0 requires that the role does not exist.
   */
  async setRole(caller: Caller, role: string, record: RoleRecord, ifModRevision?: number): Promise<boolean> {
    const name = checkedName(role, "a role");
    checkFreeSpace(record.rules.length, bounds.authRulesMax, "rules in a role");
    return await this.#replaceRecord("role", name, ifModRevision, async (before) => {
      checkFreeSpace(
        this.#store.count("role") + (before === undefined ? 1 : 0),
        operationBounds.authNamesMax,
        "roles",
      );
      if (!record.administrator) await checkAdministratorIsLeft(this.#store, caller, { role: name });
      const key = authKey("role", name);
      return this.#store.write(
        caller,
        [hasModRevision(key, before?.modRevision ?? 0)],
        [putOf(key, authValue<"role">(record))],
      );
    });
  }

  /** Also removes the role from its users, who would otherwise inherit a later role with the same name. */
  async deleteRole(caller: Caller, role: string): Promise<void> {
    const name = checkedName(role, "a role");
    await this.#retryOnConflict(async () => {
      await checkAdministratorIsLeft(this.#store, caller, { role: name });
      // Update the caller last, because this role may be what makes them an administrator.
      const holders = (await this.#store.all("user"))
        .filter(({ record }) => record.roles.includes(name))
        .sort((a, b) => Number(a.name === caller.user) - Number(b.name === caller.user));
      do {
        const batch = holders.splice(0, USERS_AT_A_TIME);
        const compares = batch.map((user) => hasModRevision(authKey("user", user.name), user.modRevision));
        const puts = batch.map(({ name: user, record }) => {
          const roles = record.roles.filter((each) => each !== name);
          return putOf(authKey("user", user), authValue<"user">({ ...record, roles }));
        });
        const end = holders.length === 0 ? [deleteOf(authKey("role", name))] : [];
        if (!(await this.#store.write(caller, compares, [...puts, ...end]))) return false;
      } while (holders.length > 0);
      return true;
    });
  }

  async createToken(
    caller: Caller,
    user: string,
    note: string,
    ttlMs: number,
  ): Promise<{ readonly secret: string; readonly record: TokenRecord }> {
    const name = checkedName(user, "a user");
    if (note.length > NOTE_CHARACTERS_MAX) {
      throw new RequestError("TOO_LARGE", `a token's note is limited to ${NOTE_CHARACTERS_MAX} characters`);
    }
    await this.#store.catchUp();
    checkFreeSpace(this.#store.count("token") + 1, operationBounds.authTokensMax, "tokens");
    const found = this.#store.find("user", name);
    if (found === undefined) throw new RequestError("INVALID_ARGUMENT", `there is no user ${name}`);
    const { secret, hash, record } = newToken(name, found.record.id, note, ttlMs);
    const done = await this.#store.write(
      caller,
      [exists(authKey("user", name))],
      [putOf(authKey("token", hash), authValue<"token">(record))],
    );
    if (!done) throw new RequestError("INVALID_ARGUMENT", `there is no user ${name}`);
    return { secret, record };
  }

  async deleteToken(caller: Caller, id: string): Promise<{ deleted: boolean }> {
    await this.#store.catchUp();
    // "Not found" would leave a leaked token valid. The ID is required, so that the audit log can name it.
    const own = this.#store.find("token", hashOf(id))?.record.id;
    if (own !== undefined) {
      throw new RequestError("INVALID_ARGUMENT", `that is the token itself: revoke it by its ID, ${own}`);
    }
    const token = (await this.#store.all("token")).find(({ record }) => record.id === id);
    if (token === undefined) return { deleted: false };
    await checkAdministratorIsLeft(this.#store, caller, { tokenHash: token.name });
    await this.#store.write(caller, [], [deleteOf(authKey("token", token.name))]);
    return { deleted: true };
  }

  /**
   * Replaces a record unless its revision differs from `ifModRevision`, and resolves to whether it did.
   * `replace` must make its write conditional on the record still being `before`.
   */
  async #replaceRecord<Kind extends "user" | "role">(
    kind: Kind,
    name: string,
    ifModRevision: number | undefined,
    replace: (before: Named<Kind> | undefined) => Promise<boolean>,
  ): Promise<boolean> {
    let isExpected = true;
    await this.#retryOnConflict(async () => {
      const before = this.#store.find(kind, name);
      isExpected = ifModRevision === undefined || ifModRevision === (before?.modRevision ?? 0);
      return !isExpected || (await replace(before));
    });
    return isExpected;
  }

  /** Runs a read-modify-write operation, retrying after a concurrent modification. */
  async #retryOnConflict(change: () => Promise<boolean>): Promise<void> {
    for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
      await this.#store.catchUp();
      if (await change()) return;
    }
    throw new RequestError(
      "OVERLOADED",
      "the same records are being changed concurrently: retry after a delay",
    );
  }
}

const alreadyOn = new RequestError(
  "PERMISSION_DENIED",
  "authentication is already enabled: ask an administrator for a user and a token",
);

function checkFreeSpace(count: number, max: number, what: string): void {
  if (count > max) throw new RequestError("TOO_LARGE", `the limit of ${max} ${what} would be exceeded`);
}
