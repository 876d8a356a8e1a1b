/**
 * Thrown for an integer that a double cannot represent exactly, since different values could then compare as
 * equal.
 */
export class InexactNumber extends Error {
  override readonly name = "InexactNumber";
}

/**
 * Serializes a JSON value canonically, so that equal values give equal strings regardless of field order.
 * Throws {@link InexactNumber}.
 */
export function canonical(value: unknown): string {
  if (typeof value === "string") return JSON.stringify(value);
  if (typeof value === "bigint" || Number.isSafeInteger(value)) return String(value);
  if (typeof value === "number" && Number.isInteger(value)) {
    throw new InexactNumber(
      `expected whole numbers up to 2^53 or strings, found about ${value}; write it as a string`,
    );
  }
  if (Array.isArray(value)) return `[${value.map(canonical).join(",")}]`;
  if (typeof value === "object" && value !== null) {
    const fields = Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1));
    return `{${fields.map(([name, field]) => `${JSON.stringify(name)}:${canonical(field)}`).join(",")}}`;
  }
  return JSON.stringify(value) ?? "null";
}

/** Formats a value for display: JSON, plus integers beyond 2^53. */
export function textOf(value: unknown): string {
  return JSON.stringify(value, (_, part) => (typeof part === "bigint" ? String(part) : part)) ?? "";
}
