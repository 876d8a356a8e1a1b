import type { StoreReader } from "#common/health/store-reader";
import type { Quorate } from "#sdk";

/** Reads the keys of recipes through a client. */
export function storeReader(client: Quorate): StoreReader {
  return {
    names: (path, options) => client.listNames(path, options),
    list: (path, options) => client.list(path, options),
    text: async (path, revision) => (await client.get(path, { revision }))?.text(),
    roles: async () => ((await client.auth.whoAmI()).administrator ? await client.auth.listRoles() : []),
  };
}
