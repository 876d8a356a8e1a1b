import { isDeepStrictEqual } from "node:util";

/** The longest pair of outputs that a message shows in full, in characters. */
const SHOWN_CHARACTERS_MAX = 60;

/** How many characters of a long string a message shows before the first difference. */
const CONTEXT_CHARACTERS = 10;

/** The most alternatives that a message lists. */
const SHOWN_ALTERNATIVES_MAX = 5;

/** Encodes a value as JSON, with sets and maps as arrays, and bigints, NaN and ±Infinity as text. */
export function jsonOf(value: unknown): string {
  return JSON.stringify(value ?? null, (_, part: unknown) => {
    if (typeof part === "bigint" || (typeof part === "number" && !Number.isFinite(part))) return String(part);
    return part instanceof Set || part instanceof Map ? [...part] : part;
  });
}

/** Whether a model's output equals a recorded one, apart from the order within its sets and maps. */
export function matches(expected: unknown, recorded: unknown): boolean {
  if (expected === recorded) return true;
  if (typeof expected === "string" || Number.isFinite(expected)) return false;
  if (!isObject(expected) || "toJSON" in expected)
    return isDeepStrictEqual(JSON.parse(jsonOf(expected) ?? "null"), recorded);
  if (expected instanceof Set || expected instanceof Map)
    return Array.isArray(recorded) && matchesInAnyOrder([...expected], recorded);
  if (Array.isArray(expected)) {
    const hasLength = Array.isArray(recorded) && recorded.length === expected.length;
    return hasLength && recorded.every((part, at) => matches(expected[at], part));
  }
  const json: unknown = JSON.parse(jsonOf(expected));
  if (isDeepStrictEqual(json, recorded)) return true;
  if (!isObject(json) || !isObject(recorded)) return false;
  const names = Object.keys(json);
  if (Array.isArray(recorded) || names.length !== Object.keys(recorded).length) return false;
  return names.every((name) => name in recorded && matches(expected[name], recorded[name]));
}

function matchesInAnyOrder(entries: readonly unknown[], recorded: readonly unknown[]): boolean {
  if (entries.length !== recorded.length) return false;
  const unmatched = [...recorded];
  for (const entry of entries) {
    const at = unmatched.findIndex((other) => matches(entry, other));
    if (at < 0) return false;
    unmatched.splice(at, 1);
  }
  return true;
}

/**
 * Formats the outputs that a model allows, and the recorded one. Of long values, it shows the first
 * difference.
 */
export function describeMismatch(allowed: readonly unknown[], recorded: unknown, path = ""): string {
  const texts = [...new Set(allowed.map(jsonOf))];
  const [only] = allowed;
  const isLong = `${texts[0]}${jsonOf(recorded)}`.length > SHOWN_CHARACTERS_MAX;
  const isUnordered = only instanceof Set || only instanceof Map;
  if (texts.length === 1 && isLong && isObject(only) && isObject(recorded) && !isUnordered) {
    const names = [...Object.keys(only), ...Object.keys(recorded)];
    const name = names.find((each) => !matches(only[each], recorded[each] ?? null));
    if (name !== undefined)
      return describeMismatch(
        [only[name]],
        recorded[name],
        path + (Array.isArray(only) ? `[${name}]` : `.${name}`),
      );
  }
  if (texts.length === 1 && isLong && typeof only === "string" && typeof recorded === "string") {
    let same = 0;
    while (same < only.length && only[same] === recorded[same]) same++;
    const from = Math.max(0, same - CONTEXT_CHARACTERS);
    const [expected, got] = [only, recorded].map((text) =>
      jsonOf(text.slice(from, same + 2 * CONTEXT_CHARACTERS)),
    );
    return `expected ${expected}, got ${got} at ${path === "" ? "" : `${path}, `}character ${from}`;
  }
  const more = texts.length - SHOWN_ALTERNATIVES_MAX;
  const expected = [...texts.slice(0, SHOWN_ALTERNATIVES_MAX), ...(more > 0 ? [`${more} others`] : [])];
  return `expected ${expected.join(" or ")}, got ${jsonOf(recorded)}${path === "" ? "" : ` at ${path}`}`;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === "object" && value !== null;
}
