/** The stores to measure. `fill/fill.ts` writes them. */
export const stores = {
  keys: "1,000,000 keys",
  leases: "1,000,000 leases",
  versions: "100,000 versions of a key",
  sessions: "10,000 sessions",
  values: "200 values of 1 MiB",
} as const;

export type Store = keyof typeof stores;

export function isStore(name: string): name is Store {
  return Object.hasOwn(stores, name);
}
