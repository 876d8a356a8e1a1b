/** A fenced block of code in a Markdown text. */
export interface CodeBlock {
  /** The info string: `ts`, `sh`, `text`, or `ts no-run` for a fragment. */
  readonly language: string;
  readonly code: string;
}

/** The fenced blocks of a Markdown text, in order. */
export function codeBlocks(markdown: string): CodeBlock[] {
  return [...markdown.matchAll(/^```([^\n]*)\n([\s\S]*?)^```$/gm)].map(([, language = "", code = ""]) => ({
    language,
    code,
  }));
}
