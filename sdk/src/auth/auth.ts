import type { CallOptions } from "../process/call-options.js";

/**
 * What a rule allows or denies. `list`: see which keys exist. `read`: read values, past ones included;
 * implies `list`. `watch`: receive changes. `write`: put. `delete`: delete. `quota`: set the quota of a
 * subtree. Holding locks below a path takes all of these there but `quota`.
 */
export type Right = "list" | "read" | "watch" | "write" | "delete" | "quota";

/** Allows or denies rights. A right is denied unless a rule allows it, and always if any rule denies it. */
export interface RoleRule {
  readonly rights: readonly Right[];
  /** The key or, with `recursive`, the root of the subtree. `${user}` in it stands for the user's name. */
  readonly path: string;
  /** The key and everything below it. Default false. */
  readonly recursive?: boolean | undefined;
  /** Deny the rights rather than allow them. Default false. */
  readonly deny?: boolean | undefined;
}

/** What a role allows and denies. */
export interface RoleOptions extends CallOptions {
  /** Users with this role may do everything, and change users, roles, tokens and members. Default false. */
  readonly administrator?: boolean | undefined;
  /** Default none. */
  readonly rules?: readonly RoleRule[] | undefined;
}

/** A role that users can have. */
export interface UserRole {
  readonly name: string;
  readonly administrator: boolean;
  readonly rules: readonly Required<RoleRule>[];
}

/** A person or program known to the cluster. */
export interface User {
  readonly name: string;
  /** The names of its roles. */
  readonly roles: readonly string[];
  /** Requests per second that each node accepts from it; undefined for the nodes' general limit. */
  readonly requestsPerSecondMax: number | undefined;
}

export interface UserOptions extends CallOptions {
  /**
   * Requests per second that each node accepts from the user, at least 1. Default the nodes' general limit.
   */
  readonly requestsPerSecondMax?: number | undefined;
}

/** Who the client is to the cluster. */
export interface Identity {
  /** Whether authentication is on. If not, everybody may do everything. */
  readonly enabled: boolean;
  /** Name of the user; "" for none. */
  readonly user: string;
  readonly roles: readonly string[];
  readonly administrator: boolean;
}

/** A token, without its secret. */
export interface Token {
  readonly id: string;
  readonly user: string;
  /** What it is for. */
  readonly note: string;
  readonly createdAt: Date;
  /** Undefined if it never expires. */
  readonly expiresAt: Date | undefined;
}

export interface EnableOptions extends CallOptions {
  /**
   * A token for the first administrator that your program has made, at least 40 random characters, and keeps
   * already: so nobody is locked out if the answer is lost. By default the cluster makes one.
   */
  readonly token?: string | undefined;
}

export interface TokenOptions extends CallOptions {
  /** What it is for, in up to 256 characters. */
  readonly note?: string | undefined;
  /** Milliseconds for which it is valid. Default forever. */
  readonly ttlMs?: number | undefined;
}

export interface LoginOptions extends CallOptions {
  /** Milliseconds for which the token is valid, up to a day. Default half an hour. */
  readonly ttlMs?: number | undefined;
}

export interface SetPasswordOptions extends CallOptions {
  /** The user's present password. Users need it to change their own; an administrator does not. */
  readonly currentPassword?: string | undefined;
}

export interface CheckOptions extends CallOptions {
  /** Ask about the key and everything below it. Default false. */
  readonly recursive?: boolean | undefined;
}

/** Users, roles, passwords and tokens, as a backup stores them. */
export interface SavedAuth {
  /** Whether authentication was on. */
  readonly enabled: boolean;
  /** Lines of JSON, each user after its roles. Secrets are stored as hashes. */
  readonly records: readonly string[];
}

export interface SaveAuthOptions extends CallOptions {
  /** As of this revision. Default the current one. */
  readonly revision?: number | undefined;
}

export interface RestoreAuthOptions extends CallOptions {
  /** Whether authentication was on in the backup: if so, it is turned on. Default false. */
  readonly enabled?: boolean | undefined;
  /** Add the records to those of the previous call, instead of replacing everything. Default false. */
  readonly add?: boolean | undefined;
}

/** Whether a user has a right, and why. */
export interface Decision {
  readonly allowed: boolean;
  /** The rule that decided; undefined for an administrator, and when no rule applies, which denies. */
  readonly rule: Required<RoleRule> | undefined;
}

/**
 * Who may do what. For administrators only, except `whoAmI`, `enable`, `login` and, for one's own password,
 * `setPassword`. Changes apply from the next operation on; sessions and watches affected by them end within a
 * second.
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
  /** Returns who this client is to the cluster. */
  whoAmI(options?: CallOptions): Promise<Identity>;
  /**
   * Turns authentication on and creates the first administrator, by default "root". Resolves with that user's
   * token, which is never shown again. Rejects with PermissionDenied when authentication is already on.
   */
  enable(user?: string, options?: EnableOptions): Promise<{ readonly user: string; readonly token: string }>;
  /** Turns authentication off, so that everybody may do everything. Users, roles and tokens are kept. */
  disable(options?: CallOptions): Promise<void>;
  /** Adds a user, or replaces the roles and the request limit of an existing one. */
  setUser(name: string, roles: readonly string[], options?: UserOptions): Promise<void>;
  /** Deletes a user and all its tokens. A missing user is no error. */
  deleteUser(name: string, options?: CallOptions): Promise<void>;
  /** All users, by name. */
  listUsers(options?: CallOptions): Promise<User[]>;
  /** Adds a role, or replaces what an existing one allows and denies. */
  setRole(name: string, options?: RoleOptions): Promise<void>;
  /** Deletes a role, and takes it from its users. A missing role is no error. */
  deleteRole(name: string, options?: CallOptions): Promise<void>;
  /** All roles, by name. */
  listRoles(options?: CallOptions): Promise<UserRole[]>;
  /** Creates a token for a user. Pass its `secret` to `connect`; it is never shown again. */
  createToken(user: string, options?: TokenOptions): Promise<Token & { readonly secret: string }>;
  /** Deletes a token. Resolves with whether it existed. */
  deleteToken(id: string, options?: CallOptions): Promise<boolean>;
  /** All tokens, without their secrets. */
  listTokens(options?: CallOptions): Promise<Token[]>;
  /**
   * Sets a user's password, of 8 to 1,024 bytes, which `connect` then accepts; undefined removes it. Whatever
   * began with the old password ends. Users who are not administrators can change their own by giving
   * `currentPassword`; Unauthenticated when that is wrong.
   */
  setPassword(user: string, password: string | undefined, options?: SetPasswordOptions): Promise<void>;
  /**
   * Exchanges any user's password for a token that expires. The token is "" while authentication is off.
   * Rejects with Unauthenticated when the password is wrong, and for some minutes after ten wrong ones.
   * `connect` does this by itself.
   */
  login(
    user: string,
    password: string,
    options?: LoginOptions,
  ): Promise<{ readonly token: string; readonly expiresAt: Date | undefined }>;
  /**
   * Returns users, roles, passwords and tokens for a backup. Rejects with PermissionDenied unless the caller
   * is known as an administrator, even while authentication is off.
   */
  save(options?: SaveAuthOptions): Promise<SavedAuth>;
  /**
   * Replaces all users, roles, passwords and tokens with records of a backup: up to 256 of them,
   * administrators and their roles first, the others in their order. With `enabled`, authentication is on
   * from then on, and this resolves with a token of a restored administrator, valid for a day: use it to add
   * the other records, then delete it.
   */
  restore(
    records: readonly string[],
    options?: RestoreAuthOptions,
  ): Promise<{ readonly id: string; readonly secret: string } | undefined>;
  /** Returns whether a user has a right, and which rule decides. */
  check(user: string, right: Right, path: string, options?: CheckOptions): Promise<Decision>;
}
