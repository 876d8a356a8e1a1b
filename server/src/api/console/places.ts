import type { JsonObject } from "@bufbuild/protobuf";
import { directoryKeyOf, directoryPathOf, pathOf } from "../../operations/path.ts";
import type { UserPermissions } from "../../state-machine/index.ts";

/**
 * The keys that a user can browse. `places` is "/" for a user who may read everything, and otherwise the
 * subtrees in the user's roles. `singleKeys`, if present, lists the keys granted without their subtrees.
 */
export function placesOf(person: UserPermissions | undefined): { places: string[]; singleKeys?: string[] } {
  if (person === undefined) return { places: [] };
  if (person.may("list", { key: "", recursive: true })) return { places: ["/"] };
  const { subtrees, keys } = person.listed;
  return {
    places: subtrees.map(directoryPathOf),
    ...(keys.length === 0 ? {} : { singleKeys: keys.map(pathOf) }),
  };
}

/** Whether a user may change a path's value, its whole subtree, and its quota. */
export function rightsAt(person: UserPermissions | undefined, path: string): JsonObject {
  const key = directoryKeyOf(path);
  const below = { key, recursive: true };
  return {
    write: person?.may("write", { key, recursive: false }) === true,
    delete: person?.may("delete", below) === true,
    quota: person?.may("quota", below) === true,
  };
}
