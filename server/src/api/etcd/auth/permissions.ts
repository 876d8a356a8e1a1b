import type { Written } from "#proto";
import { type Permission, Permission_Type as Type } from "#proto/etcd";
import type { Place } from "../../../operations/auth/rule-paths.ts";
import {
  type Right,
  type RoleRecord,
  type Rule,
  subtreeEnd,
  subtreeStart,
} from "../../../state-machine/index.ts";
import { endFromEtcd, keyFromEtcd, keyToEtcd } from "../keys.ts";

const reading: readonly Right[] = ["read", "watch"];
const writing: readonly Right[] = ["write", "delete"];

/**
 * Returns the key range that a permission covers, or undefined for an empty key or range, which etcd rejects.
 */
export function placeOf({ key, rangeEnd }: Pick<Permission, "key" | "rangeEnd">): Place | undefined {
  if (key.length === 0) return undefined;
  const first = keyFromEtcd(key);
  const end = endFromEtcd(rangeEnd);
  if (end !== undefined) return end === "" || end > first ? { key: first, recursive: false, end } : undefined;
  // A single-key rule would expand the placeholder to the user's name, so such a key is expressed as a range.
  const hasPlaceholder = /\$\{user\}/.test(first);
  return { key: first, recursive: false, ...(hasPlaceholder && { end: `${first}\0` }) };
}

/**
 * Converts a directory prefix to a subtree, for clusters that do not support range rules. Other ranges are
 * unchanged.
 */
export function asSubtree(place: Place): Place {
  const directory = place.key.slice(0, -1);
  const isDirectory = place.key === subtreeStart(directory) && place.end === subtreeEnd(directory);
  return isDirectory && !/\$\{user\}/.test(directory) ? { key: directory, recursive: true } : place;
}

/** Whether `rule` is an allow rule for exactly the same etcd key range as `place`. */
export function isPermissionFor(place: Place, rule: Rule): boolean {
  const [wanted, found] = [rangeOf(place), rangeOf(rule)];
  return !rule.deny && wanted.key === found.key && wanted.rangeEnd === found.rangeEnd;
}

/** Returns the rights that a permission type grants. An unknown type grants none. */
export function rightsOf(type: Type): readonly Right[] {
  if (type === Type.READ) return reading;
  if (type === Type.WRITE) return writing;
  return type === Type.READWRITE ? [...reading, ...writing] : [];
}

/** Returns a role's permissions, sorted by key. */
export function permissionsOf({ administrator, rules }: RoleRecord): Written<Permission>[] {
  if (administrator)
    return [{ $typeName: "authpb.Permission", permType: Type.READWRITE, key: "\0", rangeEnd: "\0" }];
  return rules
    .flatMap((rule) => toPermission(rule) ?? [])
    .sort((a, b) => Number(a.key > b.key) - Number(a.key < b.key));
}

/** Converts a rule to an etcd permission. Returns undefined if etcd cannot express it. */
function toPermission(rule: Rule): Written<Permission> | undefined {
  const reads = rule.rights.includes("read");
  const writes = rule.rights.includes("write");
  if (rule.deny || (!reads && !writes)) return undefined;
  return {
    $typeName: "authpb.Permission",
    permType: reads && writes ? Type.READWRITE : reads ? Type.READ : Type.WRITE,
    ...rangeOf(rule),
  };
}

function rangeOf({ key, recursive, end }: Place): { readonly key: string; readonly rangeEnd: string } {
  if (recursive) return { key: keyToEtcd(subtreeStart(key)), rangeEnd: keyToEtcd(subtreeEnd(key)) };
  return { key: keyToEtcd(key), rangeEnd: end === undefined ? "" : keyToEtcd(end) || "\0" };
}
