import type { Finding } from "@quorate/common/health/finding";
import { isRange, patternProblem } from "@quorate/common/rule-patterns";
import type { Quorate, RoleRule } from "@quorate/sdk";
import { ruleText } from "../auth/rules.js";

/**
 * Reports deny rules that protect less than they seem to. Nodes accept no such rule, but keep those of an
 * earlier version or a backup. Returns nothing if the caller is not an administrator.
 */
export async function ruleFindings({ auth }: Pick<Quorate, "auth">): Promise<Finding[]> {
  // Cluster errors are reported by the other checks.
  const roles = await auth.listRoles().catch(() => []);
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

function doubtAbout({ deny, path, recursive }: Required<RoleRule>): string | undefined {
  if (!deny) return undefined;
  const problem = patternProblem(path);
  if (problem !== undefined) return `which is taken literally: ${problem}`;
  return recursive || isRange(path) ? undefined : "but nothing below that key";
}
