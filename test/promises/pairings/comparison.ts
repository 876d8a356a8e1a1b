import { includes } from "../data.ts";
import type { Results } from "./pairing.ts";

/**
 * Returns the checks that succeeded in `before` but now fail or return a different result. New fields are
 * allowed.
 */
export function regressions(before: Results, now: Results): string[] {
  return [...before].flatMap(([name, expected]) => {
    if ("error" in expected) return [];
    const found = now.get(name) ?? { error: "the scenario failed before this check" };
    if ("error" in found) return `${name}: ${found.error}`;
    if (includes(found.value, expected.value)) return [];
    return `${name}: ${JSON.stringify(found.value)} instead of ${JSON.stringify(expected.value)}`;
  });
}

/** Whether a failed check only says that the nodes must be upgraded first. */
export function needsUpgrade(failure: string): boolean {
  return /needs feature level \d+.*finish the upgrade/s.test(failure);
}

/** Returns the failed checks. */
export function failures(results: Results): string[] {
  return [...results].flatMap(([name, result]) => ("error" in result ? `${name}: ${result.error}` : []));
}
