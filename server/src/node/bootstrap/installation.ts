import type { DiscoverResponse } from "#proto";
import type { ServerOptions } from "../../options/server-options.ts";
import { clusterIdOf } from "../members/first-members.ts";

/** The settings that identify an installation. A node without data has only its options to compare. */
export type Installation = Pick<DiscoverResponse, "clusterIds" | "scope">;

/** `storedId` is the cluster ID in the node's data directory. */
export function installationOf(
  {
    clusterToken,
    initialCluster,
    clusterScope,
  }: Pick<ServerOptions, "clusterToken" | "initialCluster" | "clusterScope">,
  storedId?: number,
): Installation {
  const ids = new Set(storedId === undefined ? [] : [storedId]);
  if (initialCluster.length > 0) ids.add(clusterIdOf(clusterToken, initialCluster));
  return { clusterIds: [...ids].map(BigInt), scope: clusterScope };
}

/**
 * Checks that a node belongs to this installation and is named `name`. Returns a description of the mismatch,
 * or undefined.
 */
export function mismatchOf(
  own: Installation,
  found: DiscoverResponse,
  name = found.name,
): string | undefined {
  if (found.scope !== own.scope)
    return `the node there has --cluster-scope "${found.scope}", not "${own.scope}"`;
  if (!found.clusterIds.some((id) => own.clusterIds.includes(id))) {
    return "the node there belongs to another cluster: check --cluster-token and the names in --initial-cluster";
  }
  return found.name === name ? undefined : `the node there is "${found.name}": check the addresses and DNS`;
}
