import type { StoreReader } from "#common/health/store-reader";
import { AuthService, SpaceService } from "#proto";
import { rightOf } from "../native/auth/rules.ts";
import { type Reader, valueText } from "./console-client.ts";

/** Reads the keys of recipes as the console's user. */
export function storeReader(reader: Reader): StoreReader {
  return {
    async names(path, { after = "", limit }) {
      const request = { path, after, limit: BigInt(limit) };
      const { names, more, partial } = await reader.call(SpaceService.method.listNames, request);
      return { names, more, partial };
    },
    list: (path, options) => reader.list(path, { ...options, uncounted: true }),
    async text(path, revision = 0) {
      const entry = await reader.get(path, { revision });
      return entry && valueText(entry);
    },
    async roles() {
      if (!(await reader.call(AuthService.method.whoAmI, {})).administrator) return [];
      const { roles } = await reader.call(AuthService.method.listRoles, {});
      return roles.map(({ name, rules }) => ({
        name,
        rules: rules.map((rule) => ({
          ...rule,
          rights: rule.rights.map(rightOf),
        })),
      }));
    },
  };
}
