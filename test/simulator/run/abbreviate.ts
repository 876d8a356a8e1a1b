/** Replacer for JSON.stringify: bytes as text, truncated when long. */
export function abbreviate(_key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1").slice(0, 60);
  return value;
}
