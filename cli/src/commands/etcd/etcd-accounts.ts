import { Auth, etcdServiceDefinition, type Permission, Permission_Type as Type } from "#proto/etcd";
import type { Right, RoleRule, UserRole } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { escapedBytes, nameOfBytes } from "../keys/foreign-names.ts";
import type { EtcdConnection } from "./etcd-connection.ts";

const { authStatus, roleGet, roleList, userGet, userList } = etcdServiceDefinition(Auth);

/** etcd's built-in role, which has every permission. */
const ROOT = "root";

/** The roles and users of etcd, in Quorate's terms. etcd does not reveal passwords or their hashes. */
export interface Accounts {
  readonly roles: readonly UserRole[];
  readonly users: readonly { readonly name: string; readonly roles: readonly string[] }[];
}

/** Reads all roles and users; undefined if the caller does not have etcd's root role. */
export async function readAccounts(etcd: EtcdConnection): Promise<Accounts | undefined> {
  const request = (type: string, fields = {}) => ({
    $typeName: `etcdserverpb.Auth${type}Request`,
    ...fields,
  });
  const listed = await etcd.call(roleList, request("RoleList")).catch((error: unknown) => {
    if (error instanceof CommandFailure && error.exitCode === exitCode.notAllowed) return undefined;
    throw error;
  });
  if (listed === undefined) return undefined;
  const roles: UserRole[] = [];
  for (const name of listed.roles.filter((each) => each !== ROOT)) {
    const { perm } = await etcd.call(roleGet, request("RoleGet", { role: name }));
    roles.push({ name, administrator: false, rules: perm.flatMap((permission) => ruleOf(permission) ?? []) });
  }
  const users = [];
  for (const name of (await etcd.call(userList, request("UserList"))).users) {
    users.push({ name, roles: (await etcd.call(userGet, request("UserGet", { name }))).roles });
  }
  if ([listed, ...users].some((each) => each.roles.includes(ROOT))) {
    roles.push({ name: ROOT, administrator: true, rules: [] });
  }
  return { roles, users };
}

/** Whether etcd requires its clients to authenticate. */
export async function requiresAuthentication(etcd: EtcdConnection): Promise<boolean> {
  try {
    return (await etcd.call(authStatus, { $typeName: "etcdserverpb.AuthStatusRequest" })).enabled;
  } catch (error) {
    if (!(error instanceof CommandFailure)) throw error;
    // Only root may make this call, and etcd 3.4 does not have it.
    return error.exitCode === exitCode.notAllowed || (await etcd.isLoggedIn());
  }
}

const rightsOfTypes: Readonly<Record<Type, readonly Right[]>> = {
  [Type.READ]: ["read", "watch"],
  [Type.WRITE]: ["write", "delete"],
  [Type.READWRITE]: ["read", "watch", "write", "delete"],
};

/**
 * Converts an etcd permission to a rule in normalized form. Returns undefined if the permission covers no
 * keys.
 */
export function ruleOf({
  permType,
  key,
  rangeEnd,
}: Omit<Permission, "$typeName">): Required<RoleRule> | undefined {
  const path = pathOf(key.length === 0 ? zero : Buffer.from(key), Buffer.from(rangeEnd));
  return path === undefined
    ? undefined
    : { rights: rightsOfTypes[permType] ?? [], path, recursive: false, deny: false };
}

const zero = Buffer.from([0]);

function pathOf(key: Buffer, end: Buffer): string | undefined {
  if (end.length === 0) {
    // A single-key rule would expand `${user}` to the user's name, so use a range that contains only this
    // key.
    return /\$\{user\}/.test(key.toString("latin1"))
      ? pathOf(key, Buffer.concat([key, zero]))
      : nameOfBytes(key);
  }
  const isOpen = end.equals(zero);
  if (isOpen && key.equals(zero)) return "prefix:";
  if (!isOpen && end.compare(key) <= 0) return undefined;
  if (end.equals(prefixEnd(key))) return `prefix:${escapedBytes(key)}`;
  const bound = (bytes: Buffer): string => escapedBytes(bytes).replaceAll(",", "%2c");
  return `range:${bound(key)},${isOpen ? "" : bound(end)}`;
}

/** Returns the range end for a prefix query. */
function prefixEnd(prefix: Buffer): Buffer {
  const last = prefix.findLastIndex((byte) => byte !== 0xff);
  return last === -1 ? zero : Buffer.from([...prefix.subarray(0, last), prefix.readUInt8(last) + 1]);
}
