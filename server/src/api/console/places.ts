import type { JsonObject } from "@bufbuild/protobuf";
import { directoryKeyOf, directoryPathOf, pathOf } from "../../operations/path.js";
import type { UserPermissions } from "../../state-machine/index.js";

/**
 * Where a user can look at keys. `places`: "/" for somebody who may see all, else the subtrees that the
 * user's roles name. `singleKeys`, if there are any: those that they name without what is below them.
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

/** What a user may change at a path: its value, all that is there and below, and how much that may be. */
export function rightsAt(person: UserPermissions | undefined, path: string): JsonObject {
  const key = directoryKeyOf(path);
  const below = { key, recursive: true };
  return {
    write: person?.may("write", { key, recursive: false }) === true,
    delete: person?.may("delete", below) === true,
    quota: person?.may("quota", below) === true,
  };
}
