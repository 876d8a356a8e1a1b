// Parses durations and sizes. A number without a unit is left to the caller: it means milliseconds in a
// server option and seconds in a CLI flag.

const unitsMs: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1_000,
  sec: 1_000,
  m: 60_000,
  min: 60_000,
  h: 3_600_000,
  d: 86_400_000,
};

/** Parses a duration such as `500ms`, `10min`, `1m30s` or `1,5 s` to milliseconds; undefined if invalid. */
export function parseDuration(text: string): number | undefined {
  const trimmed = text.trim();
  const parts = [...trimmed.matchAll(/(\d+(?:[.,]\d+)?) ?(ms|sec|s|min|m|h|d) ?/gy)];
  if (parts.length === 0 || parts.map(([part]) => part).join("") !== trimmed) return undefined;
  const partsMs = parts.map(
    ([, amount = "", unit = ""]) => Number(amount.replace(",", ".")) * (unitsMs[unit] ?? 0),
  );
  return Math.round(partsMs.reduce((sum, ms) => sum + ms));
}

/**
 * Parses a size such as `512MiB`, `512Mi` or `2GB` to bytes; undefined if invalid. A bare `M` is invalid,
 * because some tools read it as 10^6 and others as 2^20.
 */
export function parseSize(text: string): number | undefined {
  const match = /^(\d+(?:\.\d+)?) ?([kmgt])(i?b|i)$/.exec(text.trim().toLowerCase());
  if (match === null) return undefined;
  const [, amount, prefix = "", unit] = match;
  return Math.round(Number(amount) * (unit === "b" ? 1_000 : 1_024) ** ("kmgt".indexOf(prefix) + 1));
}
