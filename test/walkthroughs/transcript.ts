import { codeBlocks } from "../readme/code-block.ts";

/** What the reader does in a step: type a line at a prompt, press a key, or only wait for output. */
export type Action =
  | { readonly kind: "type"; readonly prompt: string; readonly line: string }
  | { readonly kind: "press"; readonly key: string }
  | { readonly kind: "wait" };

/** One action in a terminal, and the lines that the page shows after it. */
export interface Step {
  readonly terminal: string;
  readonly action: Action;
  readonly output: string[];
}

/**
 * Reads the `console` blocks of a page. `# terminal 2` selects a terminal, `# terminal 2: press Ctrl-C` also
 * presses a key, a line that begins with a prompt is typed, and all other lines are output.
 */
export function stepsOf(page: string): Step[] {
  const steps: Step[] = [];
  const blocks = codeBlocks(page).filter(({ language }) => language === "console");
  for (const text of blocks.flatMap(({ code }) => code.split("\n"))) {
    const [, selected, key] = /^# terminal (\d)(?:: press (\S+))?$/.exec(text) ?? [];
    const [, prompt, line = ""] = /^(\$|job>) (.+)$/.exec(text) ?? [];
    const terminal = selected ?? steps.at(-1)?.terminal ?? "1";
    if (prompt !== undefined) steps.push({ terminal, action: { kind: "type", prompt, line }, output: [] });
    else if (key !== undefined) steps.push({ terminal, action: { kind: "press", key }, output: [] });
    else if (selected !== undefined) steps.push({ terminal, action: { kind: "wait" }, output: [] });
    else if (text !== "") steps.at(-1)?.output.push(text);
  }
  return steps;
}

/**
 * Whether a screen ends with the expected text, apart from a final prompt. `…` matches anything. Blank lines
 * and the widths of columns are ignored.
 */
export function endsWith(screen: string, expected: string): boolean {
  const squeezed = (text: string): string => text.replace(/\s+/g, " ").trim();
  const pattern = squeezed(expected)
    .replace(/[.*+?^${}()|[\]\\]/g, "\\$&")
    .replace(/ ?… ?/g, ".*");
  return new RegExp(`${pattern}(?: \\$| job>)?$`).test(squeezed(screen));
}
