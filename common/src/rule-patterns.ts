// A rule's path is literal. One that is written in the pattern syntax of another service misses its keys.

type Patterns = readonly (readonly [pattern: RegExp, why: string])[];

const wildcard = /\*/;
const severalPaths = [/[,; ]\/|[,; ]$/, "a rule takes one path: write a rule for each path"] as const;

const inPaths: Patterns = [
  [wildcard, "* is not a wildcard. To cover a key and everything below it, end the path with a slash"],
  [
    /\/(?:\.\+|\?+|[#+]|\[[^\]:]+\][+?]?)(?:\/|$)/,
    "a path is literal, not a regular expression or a pattern",
  ],
  [/\$(?!\{user\})|(?<!\$)\{/, `only \${user} is substituted, with the user's name`],
  severalPaths,
];

const inRanges: Patterns = [
  [wildcard, "* is not a wildcard. A prefix covers all keys that begin with it"],
  [/\$\{user\}/, `\${user} stands for the user only in a path`],
];

/** Whether the path of a rule names a range of keys. */
export function isRange(path: string): boolean {
  return /^(?:prefix|range):/.test(path);
}

/** Says why a rule's path does not match what it seems to; undefined if it does not look like a pattern. */
export function patternProblem(path: string): string | undefined {
  const patterns = !isRange(path)
    ? inPaths
    : path.startsWith("prefix:")
      ? [...inRanges, severalPaths]
      : inRanges;
  return patterns.find(([pattern]) => pattern.test(path))?.[1];
}
