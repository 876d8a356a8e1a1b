// What the command line and the console check in place of the readers, whose schemas they do not have.
import { parseJson } from "../json.js";

/** Whether a document named `flags` is meant for flag providers, even if it lacks its outer `flags`. */
function definesFlags(document: unknown): boolean {
  const isFlag = (value: unknown): boolean => "variants" in Object(value) && "state" in Object(value);
  const resemblesFlag = (value: unknown): boolean =>
    ["state", "variants", "defaultVariant"].some((field) => field in Object(value));
  // An application's own document may have a field `flags` too.
  const { flags } = Object(document);
  if (JSON.stringify(flags) === "{}" || Object.values(Object(flags)).some(resemblesFlag)) return true;
  return Object.values(Object(document)).some(isFlag);
}

/** Whether the document `flags` has to be valid for flag providers when `after` replaces `before`. */
export function publishesFlags(before: unknown, after: unknown): boolean {
  return after !== undefined && [before, after].some(definesFlags);
}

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
