import { lookup } from "node:dns/promises";
import { once } from "node:events";
import type { Server } from "node:net";
import { bounds } from "../bounds.js";

/**
 * Listens at every address of a host: a name such as localhost may have an IPv4 and an IPv6 address, and the
 * machine may lack one of them. Rejects if it can listen at none.
 */
export async function listenAt(host: string, port: number, open: () => Server): Promise<Server[]> {
  const addresses = await lookup(host, { all: true });
  const tried = await Promise.allSettled(
    addresses.map(async ({ address }) => {
      const server = open();
      server.listen(port, address, bounds.listenBacklog);
      await once(server, "listening");
      return server;
    }),
  );
  const listening = tried.flatMap((each) => (each.status === "fulfilled" ? each.value : []));
  const refused = tried.find((each) => each.status === "rejected");
  if (refused !== undefined && listening.length === 0) throw refused.reason;
  return listening;
}
