import type { Right, RoleRule } from "@quorate/sdk";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";

export const rightNames = [
  "list",
  "read",
  "watch",
  "write",
  "delete",
  "quota",
] as const satisfies readonly Right[];

/** The syntax of a rule, in options and tables. */
export const ruleSyntax =
  'RIGHTS:PATH, where RIGHTS is "all" or a comma-separated list of list, read, watch, write, delete and quota. A path that ends with a slash also covers everything below it. Instead of a path, prefix:BYTES or range:FROM,TO selects a range of keys';

/**
 * Path patterns of other services. Quorate treats them literally, so a rule that uses one would not match the
 * intended keys.
 */
const foreignPatterns: readonly (readonly [pattern: RegExp, why: string])[] = [
  [
    /\*+\/?$|\/\*+\//,
    "* is not a wildcard. To cover a key and everything below it, end the path with a slash",
  ],
  [/\$(?!\{user\})|%\{|\{\{/, `only \${user} is substituted, with the user's name`],
  [/[,;\s]\/|[,;]$/, "a rule takes one path: repeat the option for each path"],
];

/** Parses the rules given as options, such as `read,write:/orders/`. */
export function parseRules(option: "allow" | "deny", texts: readonly string[] = []): Required<RoleRule>[] {
  return texts.map((text) => {
    const [, names = "", path = ""] = /^([^:]*):((?:\/|etcd:|prefix:|range:).*)$/s.exec(text) ?? [];
    const rights = names === "all" ? rightNames : names.split(",").map((name) => rightOf(option, text, name));
    const recursive = !isRange(path) && path.endsWith("/");
    return {
      rights,
      path: recursive && path !== "/" ? path.slice(0, -1) : path,
      recursive,
      deny: option === "deny",
    };
  });
}

/** Whether the path of a rule names a range of keys. */
export function isRange(path: string): boolean {
  return /^(?:prefix|range):/.test(path);
}

/** Returns a warning if the rule's path looks like another service's pattern syntax, otherwise undefined. */
export function patternWarning(rule: Required<RoleRule>): string | undefined {
  if (isRange(rule.path)) {
    return /\$\{user\}/.test(rule.path)
      ? `quorate: warning: "${ruleText(rule)}" is literal: \${user} stands for the user only in a path`
      : undefined;
  }
  const [, why] = foreignPatterns.find(([pattern]) => pattern.test(rule.path)) ?? [];
  if (why === undefined) return undefined;
  return `quorate: warning: --${rule.deny ? "deny" : "allow"} "${ruleText(rule)}" matches only that literal path: ${why}`;
}

/** Like `patternWarning`, for a path that is an argument, and stands for its whole subtree. */
export function subtreeWarning(path: string): string | undefined {
  if (!foreignPatterns.some(([pattern]) => pattern.test(path))) return undefined;
  return `quorate: warning: "${path}" is taken as one literal path: name each subtree in an argument of its own, without wildcards`;
}

function rightOf(option: string, text: string, name: string): Right {
  const right = rightNames.find((each) => each === name);
  if (right !== undefined) return right;
  throw new CommandFailure(
    exitCode.usage,
    `--${option}: "${text}" is not a valid rule: expected ${ruleSyntax}`,
  );
}

/** Formats a rule in the syntax that `parseRules` accepts. */
export function ruleText({ rights, path, recursive }: Required<RoleRule>): string {
  const names = rights.length === rightNames.length ? "all" : rights.join(",");
  return `${names}:${path}${recursive && path !== "/" ? "/" : ""}`;
}
