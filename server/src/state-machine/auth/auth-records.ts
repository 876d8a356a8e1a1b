import type { Key } from "../keys/key.ts";
import type { Value } from "../keys/value.ts";

// Users, roles and tokens are stored as ordinary entries, so that they are replicated, hashed, copied and
// kept with their history like any other. Their keys begin with a zero byte, not with "/" as paths do, so no
// path, quota, list or watch reaches them.

/** A key outside all paths, so that no rule can grant access to it. */
export const noPath: Key = "\0";

const prefix = `${noPath}auth/`;

/** The key range of all auth records. */
export const authRange = { key: prefix, end: `${noPath}auth0` } as const;

/** Exists while authentication is on. */
export const authOnKey: Key = `${prefix}on`;

/** The key of an internal entry that is not an auth record. */
export function keyOfCluster(name: string): Key {
  return `${noPath}${name}`;
}

/**
 * Written by a recovery or a restore whose data has users, but authentication off, and deleted when
 * authentication is turned on or off. While it exists, nobody has chosen to leave this cluster open.
 */
export const inheritedUsersKey: Key = keyOfCluster("inherited-users");

/** Whether a key is internal: an auth record, or any other key that starts with `noPath`. */
export function isAuthKey(key: Key): boolean {
  return key.charCodeAt(0) === 0;
}

/** The kinds of records. */
export type AuthKind = "user" | "role" | "token" | "password";

/** Returns the key of a record. For a token, `name` is its SHA-256 hash in hexadecimal. */
export function authKey(kind: AuthKind, name: string): Key {
  return `${prefix}${kind}/${escapedName(name)}`;
}

/**
 * Escapes a user or role name to ASCII, for use in keys and tokens. Letters, digits, "_", "." and "-" are
 * unchanged; any other UTF-16 code unit becomes %XXXX.
 */
export function escapedName(name: string): string {
  return name.replace(/[^\w.-]/g, (unit) => `%${hexOf(unit)}`);
}

/** The inverse of {@link escapedName}. */
export function unescapedName(escaped: string): string {
  return escaped.replace(/%([0-9a-f]{4})/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}

function hexOf(unit: string): string {
  return unit.charCodeAt(0).toString(16).padStart(4, "0");
}

/** The rights that rules allow or deny. The right to read a key includes the right to list it. */
export const rights = ["list", "read", "watch", "write", "delete", "quota"] as const;
export type Right = (typeof rights)[number];

/**
 * Allows or denies rights to a key, with `recursive` to it and everything below it, or with `end` to a range.
 */
export interface Rule {
  readonly deny: boolean;
  readonly rights: readonly Right[];
  /**
   * The key that the rule covers; "" with `recursive` covers all paths. `${user}` is replaced by the user's
   * name.
   */
  readonly key: Key;
  readonly recursive: boolean;
  /**
   * The rule covers the keys from `key` up to but not including this one; "" for no upper bound. `recursive`
   * is then false, and both bounds are literal.
   */
  readonly end?: Key;
}

/** What users with the role may do. An administrator may do everything. */
export interface RoleRecord {
  readonly administrator: boolean;
  readonly rules: readonly Rule[];
  /** Marks etcd's built-in `root` role when it has been granted to users without being created explicitly. */
  readonly isImplicit?: true;
}

export interface UserRecord {
  /** A random ID. A user recreated with the same name gets a new ID, which invalidates the old tokens. */
  readonly id: string;
  readonly roles: readonly string[];
  /** Maximum requests per second from this user at each node; undefined for the node's general limit. */
  readonly requestsPerSecondMax?: number;
}

/** Whoever holds the token is treated as this user until it expires. */
export interface TokenRecord {
  /** Identifies the token where the token itself must not be shown. */
  readonly id: string;
  readonly user: string;
  /** The random ID of the token's user. */
  readonly userId: string;
  /** The token's purpose, as entered by its creator. */
  readonly note: string;
  /** Milliseconds since 1970; 0 for never. */
  readonly createdMs: number;
  readonly expiresMs: number;
}

/**
 * The stored form of a user's password: its scrypt hash and the parameters. All bytes are hexadecimal digits.
 */
export interface PasswordRecord {
  /** The random ID of the password's user. */
  readonly userId: string;
  readonly salt: string;
  readonly hash: string;
  readonly cost: number;
  readonly blockSize: number;
  readonly parallelization: number;
  /** The key that signs login tokens. Changing the password replaces it, which invalidates those tokens. */
  readonly tokenKey: string;
  /** The expiry times of the login tokens that were ended early. A user's token is identified by that time. */
  readonly endedLogins?: readonly number[];
}

/** The record type of each kind. */
export interface AuthRecords {
  readonly user: UserRecord;
  readonly role: RoleRecord;
  readonly token: TokenRecord;
  readonly password: PasswordRecord;
}

/** Encodes a record as JSON with one byte per code unit, which matches how the keys in it are represented. */
export function authValue<Kind extends AuthKind>(record: AuthRecords[Kind]): Value {
  return JSON.stringify(record).replace(/[\u0100-\uffff]/g, (unit) => `\\u${hexOf(unit)}`);
}

/** Decodes a record encoded by {@link authValue}. */
export function authRecord<Kind extends AuthKind>(_kind: Kind, value: Value): AuthRecords[Kind] {
  return JSON.parse(textOf(value)) as AuthRecords[Kind];
}

function textOf(value: Value): string {
  if (typeof value === "string") return value;
  const parts: string[] = [];
  for (let at = 0; at < value.length; at += 4_096) {
    parts.push(String.fromCharCode(...value.subarray(at, at + 4_096)));
  }
  return parts.join("");
}
