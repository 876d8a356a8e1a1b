import { assignPorts, type NodePorts, PORTS_PER_NODE } from "#common/launcher/node-ports";
import { freePorts } from "#testing/network";
import type { Random } from "../random/seeded-random.ts";

/** Returns the local client endpoint for a node with these ports. */
export function endpointAt({ client }: NodePorts): string {
  return `127.0.0.1:${client}`;
}

/** Picks random free ports for each node. */
export async function drawPorts(names: readonly string[], random: Random): Promise<Map<string, NodePorts>> {
  const free = await freePorts(PORTS_PER_NODE * names.length, (min, max) => min + random.below(max - min));
  return new Map(names.map((name, index) => [name, assignPorts(free, index)]));
}
