import { HistoryError, requireText } from "./history-error.ts";

/** The supported formats of a history. */
export const DIALECT_NAMES = ["jsonl", "json", "edn", "log"] as const;

/** One of {@link DIALECT_NAMES}. */
export type DialectName = (typeof DIALECT_NAMES)[number];

/** Detects the dialect from a file's first non-blank line. Throws a HistoryError if it matches none. */
export function dialectOf(text: string, line: number): DialectName {
  const start = text.trim();
  if (/^\[\s*\]$|^(?:\[\s*)?\{$|^\[\s*\{\s*"/.test(start)) return "json";
  if (/^\{\s*["}]/.test(start)) return "jsonl";
  if (/\bjepsen\b/.test(start) && !/^[#[({;]/.test(start)) return "log";
  if (/^(?:\d+|:nemesis)\s+:\w+\s+:/.test(start)) return "log";
  if (/^(?:[[(]\s*)*(?:\{\s*:|#|;|$)/.test(start)) return "edn";
  requireText(text, line);
  throw new HistoryError(
    line,
    `expected an event in JSON, as {"process": 0, ...}, or EDN, as {:process 0, ...}, or a Jepsen log; found ` +
      JSON.stringify(start.slice(0, 60)),
  );
}
