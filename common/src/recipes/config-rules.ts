// What the command line and the console check in place of the readers, whose schemas they do not have.
import { parseJson } from "../json.ts";

/** Parses the edited text of `what`. Rejects numbers that readers of the configuration would round. */
export function parseEdited(
  what: string,
  text: string,
): { readonly value: unknown } | { readonly problem: string } {
  let value: unknown;
  try {
    value = parseJson(text);
  } catch (error) {
    return { problem: `${what} is not valid JSON: ${error instanceof Error ? error.message : error}` };
  }
  for (const [token] of text.matchAll(/"(?:[^"\\]+|\\.)*"|-?\d[\d.eE+-]*/g)) {
    const isExact = /^-?\d+$/.test(token) ? Number.isSafeInteger : Number.isFinite;
    if (!token.startsWith('"') && !isExact(Number(token))) {
      return {
        problem: `${what}: ${token.slice(0, 40)} is too large to be read exactly: write it as a string`,
      };
    }
  }
  return { value };
}
