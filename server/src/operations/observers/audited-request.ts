import type { GivenRights } from "./audit.js";

/** Returns the paths, users, roles, tokens and members that a request refers to. */
export function namesIn(request: object): string[] {
  const fields = ["path", "name", "member", "id", "ID", "targetID", "user", "role"] as const;
  return fields.flatMap((field) => {
    const given: unknown = Reflect.get(request, field);
    // The ids of members, as etcd's clients print them.
    if (typeof given === "bigint") return [given.toString(16)];
    const name: unknown = typeof given === "object" && given !== null ? Reflect.get(given, "name") : given;
    return typeof name === "string" && name !== "" ? [name] : [];
  });
}

/** Extracts the permissions from a request that replaces a user or role. */
export function rightsIn(request: object): GivenRights {
  const { user, role } = request as Readonly<Record<string, GivenRights | string | undefined>>;
  if (typeof user === "object") return { roles: [...new Set(user.roles)] };
  return typeof role === "object" ? { administrator: role.administrator === true } : {};
}
