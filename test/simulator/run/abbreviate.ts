/** A JSON.stringify replacer that formats byte arrays as text and truncates long ones. */
export function abbreviate(_key: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString("latin1").slice(0, 60);
  return value;
}
