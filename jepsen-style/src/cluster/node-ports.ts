import { freePorts } from "@quorate/testing/network";
import type { Random } from "../random/seeded-random.js";

/** The ports of a node on this machine. */
export interface Ports {
  readonly client: number;
  readonly peer: number;
  readonly http: number;
  /** Used only if the node serves the etcd API. */
  readonly etcd: number;
}

/** Returns the local client endpoint for a node with these ports. */
export function endpointAt({ client }: Ports): string {
  return `127.0.0.1:${client}`;
}

/** Picks random free ports for each node. */
export async function drawPorts(names: readonly string[], random: Random): Promise<Map<string, Ports>> {
  const free = await freePorts(4 * names.length, (min, max) => min + random.below(max - min));
  return new Map(
    names.map((name, index) => {
      const [client = 0, peer = 0, http = 0, etcd = 0] = free.slice(4 * index);
      return [name, { client, peer, http, etcd }];
    }),
  );
}
