import { withoutSlash } from "./option.ts";

// Commands read `--prefix` as `--recursive`, and correct or report where a subtree differs from a prefix.

/** Whether a key of the subtree has the prefix, if one was given. `/app/` leaves out the key `/app`. */
export function isSelected(prefix: string | undefined, path: string): boolean {
  return prefix === undefined || path === prefix || path !== withoutSlash(prefix);
}

/** Returns a warning if keys outside the subtree can have the prefix. */
export function prefixWarning(prefix: string | undefined): string | undefined {
  if (prefix === undefined || prefix === "" || prefix.endsWith("/")) return undefined;
  return `quorate: warning: the prefix selects ${prefix} and ${prefix}/…, but no key such as ${prefix}2; --recursive does the same without this warning`;
}
