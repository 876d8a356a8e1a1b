import { isRange, patternProblem } from "#common/rule-patterns";
import { rightNames, ruleText } from "#common/rule-text";
import type { Right, RoleRule } from "#sdk";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";

/** The syntax of a rule, in options and tables. */
export const ruleSyntax =
  'RIGHTS:PATH, where RIGHTS is "all" or a comma-separated list of list, read, watch, write, delete and quota. A path that is denied, or ends with a slash, also covers everything below it. Instead of a path, prefix:BYTES or range:FROM,TO selects a range of keys';

/** Parses the rules given as options, such as `read,write:/orders/`. */
export function parseRules(option: "allow" | "deny", texts: readonly string[] = []): Required<RoleRule>[] {
  return texts.map((text) => {
    const [, names = "", path = ""] = /^([^:]*):((?:\/|etcd:|prefix:|range:).*)$/s.exec(text) ?? [];
    const rights = names === "all" ? rightNames : names.split(",").map((name) => rightOf(option, text, name));
    const deny = option === "deny";
    if (isRange(path)) return { rights, path, recursive: false, deny };
    const directory = path.length > 1 ? path.replace(/\/$/, "") : path;
    return { rights, path: directory, recursive: deny || path.endsWith("/"), deny };
  });
}

/** Returns a warning if the rule's path looks like a pattern. Nodes reject such a rule if it denies. */
export function patternWarning(rule: Required<RoleRule>): string | undefined {
  const why = patternProblem(rule.path);
  if (why === undefined) return undefined;
  return `quorate: warning: --${rule.deny ? "deny" : "allow"} "${ruleText(rule)}" matches only that literal path: ${why}`;
}

/** Like `patternWarning`, for a path that is an argument, and stands for its whole subtree. */
export function subtreeWarning(path: string): string | undefined {
  if (patternProblem(path) === undefined) return undefined;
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
