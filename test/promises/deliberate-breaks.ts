import type { Broken } from "./released.ts";

/**
 * Returns the breaks that the changelog names in its sections above that of the previous version. A break is
 * named by `<!-- breaks: WHAT -->` at the end of its upgrade step.
 */
export function deliberateBreaks(changelog: string, previousVersion: string): string[] {
  const [newer = ""] = changelog.split(`\n## ${previousVersion}\n`);
  return [...newer.matchAll(/<!-- breaks: (.+?) -->/g)].map(([, what = ""]) => what);
}

/** Removes the deliberate breaks, and adds a report for each of them that does not occur. */
export function withoutDeliberate(broken: readonly Broken[], deliberate: readonly string[]): Broken[] {
  return [
    ...broken.filter(({ what }) => !deliberate.includes(what)),
    ...deliberate
      .filter((named) => !broken.some(({ what }) => what === named))
      .map((named) => ({ what: `this break does not occur: ${named}`, promised: "CHANGELOG.md" })),
  ];
}
