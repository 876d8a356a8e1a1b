import type { JobReader } from "@quorate/common/health/jobs";
import type { Quorate } from "@quorate/sdk";

/** Reads jobs through a client. */
export function jobReader(client: Pick<Quorate, "get" | "list">): JobReader {
  return {
    list: (path, options) => client.list(path, options),
    text: async (path, revision) => (await client.get(path, { revision }))?.text(),
  };
}
