import type { DiscoverResponse } from "@quorate/proto";
import type { ServerOptions } from "../../options/server-options.js";
import { clusterIdOf } from "../members/first-members.js";

/** What identifies an installation to a node without data: only its options. */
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

/** Why a node does not belong to this installation, or is not the one with `name`; undefined if it is. */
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
