import { isRange, patternProblem } from "../rule-patterns.ts";
import { type PathRule, ruleText } from "../rule-text.ts";
import type { Finding } from "./finding.ts";
import type { StoreReader } from "./store-reader.ts";

/**
 * Reports deny rules that protect less than they seem to. Nodes accept no such rule, but keep those of an
 * earlier version or a backup.
 */
export function ruleFindings(roles: Awaited<ReturnType<StoreReader["roles"]>>): Finding[] {
  return roles.flatMap(({ name, rules }) =>
    rules.flatMap((rule): Finding[] => {
      const doubt = doubtAbout(rule);
      if (doubt === undefined) return [];
      return [
        {
          severity: "risky",
          check: "deny-rules",
          node: null,
          problem: `the role ${name} denies "${ruleText(rule)}", ${doubt}`,
          advice:
            "Set the role again with `quorate role set` and all the rules that `quorate role ls` shows. A denied path then includes its subtree; to deny one key alone, write range:KEY,KEY%00.",
        },
      ];
    }),
  );
}

function doubtAbout({ deny, path, recursive }: PathRule): string | undefined {
  if (!deny) return undefined;
  const problem = patternProblem(path);
  if (problem !== undefined) return `which is taken literally: ${problem}`;
  return recursive || isRange(path) ? undefined : "but nothing below that key";
}
