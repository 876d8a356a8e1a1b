import type { CallOptions } from "../process/call-options.ts";

/**
 * A permission that a rule allows or denies. `list`: list keys. `read`: read current and past values; implies
 * `list`. `watch`: receive changes. `write`: put keys. `delete`: delete keys. `quota`: set the quota of a
 * subtree. Holding locks below a path requires all of these except `quota`.
 */
export type Right = "list" | "read" | "watch" | "write" | "delete" | "quota";

/**
 * Allows or denies permissions. Access is denied unless a rule allows it, and a deny rule overrides all allow
 * rules.
 */
export interface RoleRule {
  readonly rights: readonly Right[];
  /**
   * The key or, with `recursive`, the root of the subtree. `${user}` in it stands for the user's name. It can
   * also be a range of keys, which need not be paths: `prefix:BYTES`, `prefix:` for all keys, or
   * `range:FROM,TO`, which excludes `TO` and has no upper bound without it. Ranges are literal; write `%`, a
   * comma in a bound, and bytes other than printable ASCII as `%XX`.
   */
  readonly path: string;
  /** Apply the rule to the key and everything below it. Default: false, but a denied path always does. */
  readonly recursive?: boolean | undefined;
  /**
   * Deny the permissions instead of allowing them. To deny one key without its subtree, use the path
   * `range:KEY,KEY%00`. A path that looks like a pattern, such as `/secrets/*`, is rejected. Default false.
   */
  readonly deny?: boolean | undefined;
}

/** The settings of a role. */
export interface RoleOptions extends CallOptions {
  /** Users with this role may do everything, and change users, roles, tokens and members. Default false. */
  readonly administrator?: boolean | undefined;
  /** The role's access rules. Default: none. */
  readonly rules?: readonly RoleRule[] | undefined;
}

/** A role that users can have. */
export interface UserRole {
  readonly name: string;
  readonly administrator: boolean;
  readonly rules: readonly Required<RoleRule>[];
}

/** A person or application that can authenticate. */
export interface User {
  readonly name: string;
  /** The names of its roles. */
  readonly roles: readonly string[];
  /**
   * Maximum requests per second that each node accepts from the user; undefined if the node's default limit
   * applies.
   */
  readonly requestsPerSecondMax: number | undefined;
}

export interface UserOptions extends CallOptions {
  /** Requests per second that each node accepts from the user, at least 1. Default: each node's own limit. */
  readonly requestsPerSecondMax?: number | undefined;
}

/** The identity of this client. */
export interface Identity {
  /** Whether authentication is enabled. If it is not, every client has full access. */
  readonly enabled: boolean;
  /** Name of the user; "" for none. */
  readonly user: string;
  readonly roles: readonly string[];
  readonly administrator: boolean;
  /**
   * The {@link Token.id} of this client's token. Absent for other credentials.
   */
  readonly tokenId?: string;
}

/** A token, without its secret. */
export interface Token {
  readonly id: string;
  readonly user: string;
  /** A description of the token's purpose. */
  readonly note: string;
  readonly createdAt: Date;
  /** When the token expires; undefined if it never does. */
  readonly expiresAt: Date | undefined;
}

export interface EnableOptions extends CallOptions {
  /**
   * A token for the first administrator, of at least 40 random characters. Generate and store it before the
   * call, so that a lost response cannot lock you out. By default the cluster generates the token.
   */
  readonly token?: string | undefined;
}

export interface TokenOptions extends CallOptions {
  /** A description of the token's purpose, of up to 256 characters. */
  readonly note?: string | undefined;
  /** The token's lifetime in milliseconds. Default: it never expires. */
  readonly ttlMs?: number | undefined;
}

export interface LoginOptions extends CallOptions {
  /** The token's lifetime in milliseconds, up to a day. Default: 30 minutes. */
  readonly ttlMs?: number | undefined;
}

export interface SetPasswordOptions extends CallOptions {
  /** The user's current password. Users need it to change their own; an administrator does not. */
  readonly currentPassword?: string | undefined;
}

export interface CheckOptions extends CallOptions {
  /** Check the key and all keys below it. Default false. */
  readonly recursive?: boolean | undefined;
}

/** Users, roles, passwords and tokens, as a backup stores them. */
export interface SavedAuth {
  /** Whether authentication was on. */
  readonly enabled: boolean;
  /** One JSON record per line. Roles precede the users that have them. Secrets are stored as hashes. */
  readonly records: readonly string[];
}

export interface SaveAuthOptions extends CallOptions {
  /** The revision to read at. Default: the current one. */
  readonly revision?: number | undefined;
}

export interface RestoreAuthOptions extends CallOptions {
  /** Whether authentication was on in the backup: if so, it is turned on. Default false. */
  readonly enabled?: boolean | undefined;
  /** Add the records to those of the previous call, instead of replacing everything. Default false. */
  readonly add?: boolean | undefined;
}

/** Whether a user has a permission, and why. */
export interface Decision {
  readonly allowed: boolean;
  /** The deciding rule. Undefined for an administrator, and when access is denied because no rule matches. */
  readonly rule: Required<RoleRule> | undefined;
}

/**
 * Authentication and role-based access control (RBAC). Only administrators may use these calls, except
 * `whoAmI`, `enable`, `login`, and `setPassword` for the caller's own password. A change applies to the next
 * operation; affected sessions and watches are closed within a second.
 *
 * ```ts
 * const { token } = await quorate.auth.enable("root");
 * const root = await connect(endpoints, { token });
 * await root.auth.setRole("orders", {
 *   rules: [{ rights: ["read", "write"], path: "/orders", recursive: true }],
 * });
 * await root.auth.setUser("shop", ["orders"]);
 * const shop = await root.auth.createToken("shop", { note: "the shop's servers" });
 * ```
 */
export interface Auth {
  /** Returns the identity of this client. */
  whoAmI(options?: CallOptions): Promise<Identity>;
  /**
   * Turns authentication on and creates the first administrator, by default "root". Resolves with that user's
   * token, which is never shown again. Rejects with PermissionDenied when authentication is already on.
   */
  enable(user?: string, options?: EnableOptions): Promise<{ readonly user: string; readonly token: string }>;
  /** Disables authentication, which gives every client full access. Users, roles and tokens are kept. */
  disable(options?: CallOptions): Promise<void>;
  /** Adds a user, or replaces the roles and the request limit of an existing one. */
  setUser(name: string, roles: readonly string[], options?: UserOptions): Promise<void>;
  /** Deletes a user and the user's tokens. Deleting a user that does not exist is not an error. */
  deleteUser(name: string, options?: CallOptions): Promise<void>;
  /** Lists all users, sorted by name. */
  listUsers(options?: CallOptions): Promise<User[]>;
  /** Adds a role, or replaces the rules of an existing one. */
  setRole(name: string, options?: RoleOptions): Promise<void>;
  /** Deletes a role and removes it from its users. Deleting a role that does not exist is not an error. */
  deleteRole(name: string, options?: CallOptions): Promise<void>;
  /** Lists all roles, sorted by name. */
  listRoles(options?: CallOptions): Promise<UserRole[]>;
  /** Creates a token for a user. Pass its `secret` to `connect`; it is never shown again. */
  createToken(user: string, options?: TokenOptions): Promise<Token & { readonly secret: string }>;
  /** Deletes the token with this ID. Resolves with whether it existed. */
  deleteToken(id: string, options?: CallOptions): Promise<boolean>;
  /** Lists all tokens, without their secrets. */
  listTokens(options?: CallOptions): Promise<Token[]>;
  /**
   * Sets a user's password, which `connect` then accepts; undefined removes the password. Logins made with
   * the old password are revoked. Users who are not administrators can change their own password by passing
   * `currentPassword`; the call rejects with Unauthenticated if that is wrong.
   */
  setPassword(user: string, password: string | undefined, options?: SetPasswordOptions): Promise<void>;
  /**
   * Exchanges a user's password for a temporary token. The token is "" while authentication is disabled.
   * Rejects with Unauthenticated if the password is wrong, and for some minutes after ten wrong passwords.
   * `connect` logs in automatically when it is given a password.
   */
  login(
    user: string,
    password: string,
    options?: LoginOptions,
  ): Promise<{ readonly token: string; readonly expiresAt: Date | undefined }>;
  /**
   * Returns users, roles, passwords and tokens for a backup. Rejects with PermissionDenied unless the caller
   * is known as an administrator, or the cluster has none and authentication is off.
   */
  save(options?: SaveAuthOptions): Promise<SavedAuth>;
  /**
   * Replaces all users, roles, passwords and tokens with up to 256 records from a backup. Pass the
   * administrators and their roles first, and the other records in their saved order. With `enabled`, this
   * also enables authentication, and resolves with a token of a restored administrator that is valid for a
   * day. Use that token to add the remaining records, and then delete it.
   */
  restore(
    records: readonly string[],
    options?: RestoreAuthOptions,
  ): Promise<{ readonly id: string; readonly secret: string } | undefined>;
  /** Checks whether a user has a permission, and returns the deciding rule. */
  check(user: string, right: Right, path: string, options?: CheckOptions): Promise<Decision>;
}
