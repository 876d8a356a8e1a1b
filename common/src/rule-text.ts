/** The permissions that a rule can name. */
export const rightNames = ["list", "read", "watch", "write", "delete", "quota"] as const;

/** A rule of a role. */
export interface PathRule {
  readonly deny: boolean | undefined;
  readonly rights: readonly string[];
  readonly path: string;
  readonly recursive: boolean | undefined;
}

/** Formats a rule in the syntax of `quorate role set`. */
export function ruleText({ rights, path, recursive }: PathRule): string {
  const names = rights.length === rightNames.length ? "all" : rights.join(",");
  return `${names}:${path}${recursive && path !== "/" ? "/" : ""}`;
}
