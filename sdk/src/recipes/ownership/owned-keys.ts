import type { RecipeClient } from "./recipe-client.ts";

const ownedBy = new WeakMap<RecipeClient, Map<string, number>>();

/**
 * Records that the client's session owns a key. Shared ownerships are reference-counted. Returns a function
 * that removes the record.
 */
export function recordOwned(client: RecipeClient, key: string): () => void {
  const keys = ownedBy.get(client) ?? new Map<string, number>();
  ownedBy.set(client, keys);
  keys.set(key, (keys.get(key) ?? 0) + 1);
  return () => {
    const left = (keys.get(key) ?? 0) - 1;
    if (left > 0) keys.set(key, left);
    else keys.delete(key);
  };
}

/**
 * Whether the client's session owns any of these keys: a client that waits for one of them may be waiting for
 * itself.
 */
export function ownsAny(client: RecipeClient, keys: readonly string[]): boolean {
  const owned = ownedBy.get(client);
  return owned !== undefined && keys.some((key) => owned.has(key));
}
