// A restore or recovery makes the directory of a cluster with one member, so two such directories would serve
// as two clusters. The first two rules apply until a directory has served for the first time.
//
// Invariants:
// 1. Of the nodes that were restored from snapshots, only the first may serve. Its name follows from the
//    options alone, so the order and timing of their starts do not matter. The others join its cluster. An
//    operator can choose another node, as `quorate recover` always does.
// 2. That node does not begin while another node of its installation responds with the data of a cluster.
//    It listens before it asks, so of two such nodes at least one finds the other. Old nodes that start
//    later stop themselves: see successor-check.ts.
// 3. They cannot while it is down. So until it has a second voter, it also waits at later starts, but only for
//    nodes that can serve: one old machine that returns stops nobody. Once it waits, it does so until all have
//    stopped, or it would displace their cluster when one of them restarts.
import type { ServerOptions } from "../../options/server-options.ts";
import type { Member } from "../../raft/index.ts";
import type { Identity } from "../../storage/identity/identity-file.ts";
import type { Dialling } from "../../transport/dialling.ts";
import { discover } from "../../transport/enrollment-calls.ts";
import { installationOf, mismatchOf } from "./installation.ts";

/** The options that list the nodes of an installation. */
type InstallationOptions = Pick<
  ServerOptions,
  "name" | "clusterToken" | "clusterScope" | "initialCluster" | "addedMembers"
>;

/** Returns why a restored directory must not serve as a cluster; undefined if it may, or has done so before. */
export function surplusReason(
  { name, initialCluster, join }: Pick<ServerOptions, "name" | "initialCluster" | "join">,
  identity: Identity | undefined,
): string | undefined {
  if (identity?.standing !== "formed" || identity.restored === undefined) return undefined;
  const { isChosen, members } = identity.restored;
  if (isChosen) return undefined;
  const founders = initialCluster.map((member) => member.name);
  const names = founders.length === 0 && members.includes(name) ? members : founders;
  const [first = name] = names.toSorted();
  if (first === name && join.length === 0) return undefined;
  const starter = first === name ? "a node without --join" : first;
  return `only ${starter} starts a cluster from a snapshot, so that restoring it on several nodes cannot make several clusters. To start it from ${name} instead, stop this node, repeat \`quorate snapshot restore\` here with --in-place --only-node, and start it again`;
}

/** Whether a node must ask for {@link rivalReason} before it serves. */
export function mayHaveRivals(
  options: InstallationOptions,
  { restored, clusterId, memberId }: Identity,
  members: readonly Member[],
): boolean {
  if (restored !== undefined) return true;
  // A restore or recovery gives the cluster an ID besides the one that follows from the options.
  const wasRestored = installationOf(options, clusterId).clusterIds.length > 1;
  const voters = members.filter(({ role }) => role === "voter");
  return wasRestored && voters.length === 1 && voters[0]?.id === memberId;
}

/**
 * Returns why a restored node must not begin to serve now; undefined if it may. `isWaiting` says whether the
 * previous call returned a reason.
 */
export async function rivalReason(
  options: InstallationOptions,
  { restored, clusterId }: Identity,
  dialling: Dialling,
  isWaiting: boolean,
): Promise<string | undefined> {
  const installation = installationOf(options);
  const listed = [...(restored?.peers ?? []), ...options.initialCluster, ...options.addedMembers];
  // The options take precedence over the addresses in the old data.
  const others = new Map(listed.map(({ name, address }) => [name, address]));
  others.delete(options.name);
  const found = await Promise.all(
    [...others.values()].map((address) => discover(address, dialling).catch(() => {})),
  );
  const rivals = found
    .flatMap((node) => (node?.formed === true && mismatchOf(installation, node) === undefined ? node : []))
    .filter(({ clusterIds }) => !clusterIds.includes(BigInt(clusterId)));
  const canServe = 2 * rivals.length > others.size + 1 || rivals.some(({ leader }) => leader !== "");
  if (rivals.length === 0 || (restored === undefined && !isWaiting && !canServe)) return undefined;
  const names = rivals.map(({ name }) => name).toSorted();
  return `waiting for ${names.join(", ")} to stop: this node was restored or recovered, and would serve as a second cluster. Stop the other nodes and move their data away, or stop this node and empty its directory to keep their cluster. For a drill beside that cluster, give this node a --cluster-scope of its own`;
}
