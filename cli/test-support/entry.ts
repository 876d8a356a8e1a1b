import type { Entry } from "#sdk";

/** Creates an entry at revision 3 for output tests. */
export function entry(path: string, value: string | Uint8Array, user = ""): Entry {
  const bytes = typeof value === "string" ? new TextEncoder().encode(value) : value;
  return {
    path,
    value: bytes,
    createRevision: 2,
    modRevision: 3,
    version: 2,
    lease: 0,
    user,
    timeMs: undefined,
    valueOmitted: false,
    text: () => new TextDecoder().decode(bytes),
    json: () => JSON.parse(new TextDecoder().decode(bytes)),
  };
}
