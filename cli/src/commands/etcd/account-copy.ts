import { isDeepStrictEqual } from "node:util";
import type { Quorate, UserRole } from "#sdk";
import { exitCodeOf } from "../../errors/cluster-error.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { hasCode } from "../../errors/has-code.ts";
import type { Accounts } from "./etcd-accounts.ts";
import type { EtcdAccess } from "./etcd-options.ts";
import { withRetry } from "./retry.ts";

/**
 * Copies etcd's roles and users, and keeps the copies up to date.
 *
 * Invariant: a role or user that this cluster had before the import is never changed, so the import cannot
 * lock out the administrator who runs it.
 */
export class AccountCopy {
  readonly #client: Quorate;
  readonly #login: EtcdAccess["user"];
  readonly #own: { readonly roles: ReadonlySet<string>; readonly users: ReadonlySet<string> };
  #copied: Accounts = { roles: [], users: [] };
  #hasLoginPassword = false;
  /** The etcd roles and users that were skipped because their names already exist in this cluster. */
  kept: readonly string[] = [];

  private constructor(client: Quorate, login: EtcdAccess["user"], { roles, users }: Accounts) {
    this.#client = client;
    this.#login = login;
    this.#own = { roles: namesOf(roles), users: namesOf(users) };
  }

  /**
   * `login` holds the etcd credentials of the import. Only this user's password is known and can be copied.
   */
  static async begin(client: Quorate, login: EtcdAccess["user"]): Promise<AccountCopy> {
    return new AccountCopy(client, login, await accountsOf(client));
  }

  get copied(): Accounts {
    return this.#copied;
  }

  /** The users for which the import has set no password. */
  get needPassword(): string[] {
    const names = [...namesOf(this.#copied.users)];
    return names.filter((name) => !(this.#hasLoginPassword && name === this.#login?.name));
  }

  /** Writes what has changed in etcd since the last call. */
  async update(source: Accounts): Promise<void> {
    const { auth } = this.#client;
    const before = this.#copied;
    const known = namesOf(source.roles);
    const roles = source.roles.filter(({ name }) => !this.#own.roles.has(name));
    const users = source.users
      .filter(({ name }) => !this.#own.users.has(name))
      .map((user) => ({ ...user, roles: user.roles.filter((role) => known.has(role)) }));
    for (const { name, ...role } of changed(before.roles, roles)) {
      await withErrorContext(`the role ${name}`, () => auth.setRole(name, role));
    }
    for (const user of changed(before.users, users)) {
      await withErrorContext(`the user ${user.name}`, () => auth.setUser(user.name, user.roles));
    }
    for (const name of removed(before.users, users)) await withRetry(() => auth.deleteUser(name));
    for (const name of removed(before.roles, roles)) await withRetry(() => auth.deleteRole(name));
    const login = this.#login;
    if (login !== undefined && namesOf(users).has(login.name) && !namesOf(before.users).has(login.name)) {
      this.#hasLoginPassword = await withRetry(() => auth.setPassword(login.name, login.password)).then(
        () => true,
        // The password is shorter than this cluster allows.
        (error: unknown) => (hasCode(error, "INVALID_ARGUMENT") ? false : Promise.reject(error)),
      );
    }
    this.#copied = { roles, users };
    this.kept = [
      ...removed(source.roles, roles).map((name) => `role ${name}`),
      ...removed(source.users, users).map((name) => `user ${name}`),
    ];
  }

  /** Reads the copies back, and describes each that differs from what etcd reported. */
  async differences(): Promise<string[]> {
    const here = await accountsOf(this.#client);
    const role = ({ name, administrator, rules }: UserRole) => ({
      name,
      administrator,
      rules: rules
        .map((rule) => `${rule.path} ${rule.recursive} ${rule.deny} ${rule.rights.toSorted()}`)
        .sort(),
    });
    const user = ({ name, roles }: Accounts["users"][number]) => ({ name, roles: roles.toSorted() });
    return [
      ...changed(here.roles.map(role), this.#copied.roles.map(role)).map(({ name }) => `role ${name}`),
      ...changed(here.users.map(user), this.#copied.users.map(user)).map(({ name }) => `user ${name}`),
    ];
  }
}

interface Named {
  readonly name: string;
}

async function accountsOf({ auth }: Quorate): Promise<Accounts> {
  return { roles: await withRetry(() => auth.listRoles()), users: await withRetry(() => auth.listUsers()) };
}

function namesOf(all: readonly Named[]): Set<string> {
  return new Set(all.map(({ name }) => name));
}

/** The items of `after` that are new or differ from those in `before`. */
function changed<Item extends Named>(before: readonly Item[], after: readonly Item[]): Item[] {
  const byName = new Map(before.map((item) => [item.name, item]));
  return after.filter((item) => !isDeepStrictEqual(item, byName.get(item.name)));
}

function removed(before: readonly Named[], after: readonly Named[]): string[] {
  const left = namesOf(after);
  return [...namesOf(before)].filter((name) => !left.has(name));
}

async function withErrorContext(what: string, write: () => Promise<void>): Promise<void> {
  await withRetry(write).catch((cause: unknown) => {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCodeOf(cause), `cannot copy ${what}: ${reason}`, { cause });
  });
}
