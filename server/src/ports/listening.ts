import { lookup } from "node:dns/promises";
import { once } from "node:events";
import type { Server } from "node:net";
import { portBounds } from "./bounds.ts";

/**
 * Listens on every address that the host resolves to. Rejects only if all of them fail, because a name such
 * as localhost may resolve to IPv4 and IPv6 on a machine that supports only one.
 */
export async function listenAt(host: string, port: number, open: () => Server): Promise<Server[]> {
  const addresses = await lookup(host, { all: true });
  const tried = await Promise.allSettled(
    addresses.map(async ({ address }) => {
      const server = open();
      server.listen(port, address, portBounds.listenBacklog);
      await once(server, "listening");
      return server;
    }),
  );
  const listening = tried.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
  const failed = tried.find((each) => each.status === "rejected");
  if (failed !== undefined && listening.length === 0) throw failed.reason;
  return listening;
}
