import type { Written } from "@quorate/proto";
import { type Permission, Permission_Type as Type } from "@quorate/proto/etcd";
import { type Key, type Right, type RoleRecord, type Rule, scopeOf } from "../../../state-machine/index.js";
import { unimplemented } from "../errors.js";
import { endFromEtcd, keyFromEtcd, keyToEtcd } from "../keys.js";

const reading: readonly Right[] = ["read", "watch"];
const writing: readonly Right[] = ["write", "delete"];

/** What a permission of etcd is about: a key, or everything below one. */
export type Place = Pick<Rule, "key" | "recursive">;

/**
 * The place of a range of keys.
 * @throws EtcdError for a range that is not all that lies below a key: rights here are about keys and their
 * subtrees.
 */
export function placeOf({ key, rangeEnd }: Pick<Permission, "key" | "rangeEnd">): Place {
  const first = key.length === 0 ? "" : keyFromEtcd(key);
  const end = endFromEtcd(rangeEnd);
  // In a rule, this stands for the name of the user.
  if (/\$\{user\}/.test(first))
    throw unimplemented("no permission can be given to a key that holds a placeholder for the user");
  if (end === undefined) return { key: first, recursive: false };
  if (end === "" && (key.length === 0 || (key.length === 1 && key[0] === 0)))
    throw unimplemented(
      "only the role root has all keys: give a permission for the prefix /, or for others that end with a slash",
    );
  const scope = scopeOf({ key: first, end }, false);
  if (end !== "" && scope.part === undefined && first === `${scope.key}/`) return scope;
  throw unimplemented(
    "a permission is for one key, or for all keys below a directory, such as from /app/ to /app0",
  );
}

/** The rights of a type of permission. */
export function rightsOf(type: Type): readonly Right[] {
  if (type === Type.READ) return reading;
  return type === Type.WRITE ? writing : [...reading, ...writing];
}

/** What a role allows, in the order of the keys. */
export function permissionsOf({ administrator, rules }: RoleRecord): Written<Permission>[] {
  if (administrator)
    return [{ $typeName: "authpb.Permission", permType: Type.READWRITE, key: "\0", rangeEnd: "\0" }];
  const first = ({ key, recursive }: Rule): Key => (recursive ? `${key}/` : key);
  return rules
    .toSorted((a, b) => Number(first(a) > first(b)) - Number(first(a) < first(b)))
    .flatMap((rule) => toPermission(rule) ?? []);
}

/** A rule as a permission; undefined for one that etcd has no word for. */
function toPermission({ deny, rights, key, recursive }: Rule): Written<Permission> | undefined {
  const reads = rights.includes("read");
  const writes = rights.includes("write");
  if (deny || (!reads && !writes)) return undefined;
  return {
    $typeName: "authpb.Permission",
    permType: reads && writes ? Type.READWRITE : reads ? Type.READ : Type.WRITE,
    ...rangeOf(key, recursive),
  };
}

function rangeOf(key: Key, recursive: boolean): { readonly key: string; readonly rangeEnd: string } {
  if (!recursive) return { key: keyToEtcd(key), rangeEnd: "" };
  const directory = key === "" ? "" : keyToEtcd(key);
  return { key: `${directory}/`, rangeEnd: `${directory}0` };
}
