/** One example of the command line reference. */
export interface ExampleLine {
  /** The command name from the example's heading, such as "lease grant". */
  readonly command: string;
  readonly line: string;
}

/** Extracts the examples from the generated `docs/reference/commands.md`, in document order. */
export function exampleLines(reference: string): ExampleLine[] {
  return reference.split(/^## /m).flatMap((section) => {
    const [command = ""] = section.split("\n", 1);
    // Each example follows a comment line that describes it.
    return [...section.matchAll(/^# .+\n(.+)$/gm)].map(([, line = ""]) => ({ command, line }));
  });
}

/** Matches a shell word without expansions: quoted parts, and characters that are not special. */
const plainWord = /(?:'[^']*'|"[^"$`\\]*"|[\w./:=,@%+-])+/g;

/** The arguments of a line that calls `quorate` without other shell features; otherwise undefined. */
export function plainArguments(line: string): string[] | undefined {
  const words = line.match(plainWord) ?? [];
  if (words[0] !== "quorate" || words.join(" ") !== line) return undefined;
  return words.slice(1).map((word) => word.replace(/'([^']*)'|"([^"]*)"/g, "$1$2"));
}
