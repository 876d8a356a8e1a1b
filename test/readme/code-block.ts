/** A fenced code block in a Markdown document. */
export interface CodeBlock {
  /** The info string: `ts`, `sh`, `text`, or `ts no-run` for a fragment. */
  readonly language: string;
  readonly code: string;
}

/** Extracts the fenced code blocks from a Markdown document, in order. */
export function codeBlocks(markdown: string): CodeBlock[] {
  return [...markdown.matchAll(/^```([^\n]*)\n([\s\S]*?)^```$/gm)].map(([, language = "", code = ""]) => ({
    language,
    code,
  }));
}

/** The code blocks of a page in one language. Fragments, marked `ts no-run`, do not count as `ts`. */
export function examplesOf(text: string, language: "js" | "ts"): string[] {
  return codeBlocks(text).flatMap((block) => (block.language === language ? block.code : []));
}
