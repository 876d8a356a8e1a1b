/** Parses JSON that may begin with a byte-order mark. @throws SyntaxError if it is invalid. */
export function parseJson(text: string): unknown {
  return JSON.parse(text.replace(/^\ufeff/, ""));
}

/** Parses a JSON object, ignoring a byte-order mark; returns no fields for any other text. */
export function parseObject(text: string): Readonly<Record<string, unknown>> {
  try {
    const value = parseJson(text);
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
