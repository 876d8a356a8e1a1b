// After a restore or recovery on one node, a majority of the others may still have their old data. If they
// were started on it, they would serve beside the new cluster.
//
// Invariants:
// 1. A node stops only at its start, so a restore never disturbs nodes that are running.
// 2. It stops only for a cluster that can serve, and never for one that its own has replaced.
// 3. It does not wait for the answers, which a dead member would delay. One that runs responds long before
//    the first election.
import type { DiscoverResponse } from "#proto";
import type { StateMachine } from "../../state-machine/index.ts";
import { UnusableDataDirectory } from "../../storage/errors.ts";
import type { Dialling } from "../../transport/dialling.ts";
import { discover } from "../../transport/enrollment-calls.ts";
import type { MemberList } from "../members/member-list.ts";
import { type Installation, mismatchOf } from "./installation.ts";

/** What a node knows of its cluster. */
interface Cluster {
  readonly memberList: Pick<MemberList, "applied" | "peersOf">;
  readonly machine: Pick<StateMachine, "historyId" | "continuedHistories">;
}

type History = Pick<DiscoverResponse, "historyId"> & { readonly continues: readonly string[] };

/**
 * Whether `other` was restored from `own`, or from a history that `own` was restored from too. Within one
 * installation any restore counts: the cluster that forms after a loss of all data shares no history with it.
 */
export function replaces(other: History, own: History, isSameInstallation: boolean): boolean {
  const ownLine = [own.historyId, ...own.continues];
  // A new member does not know its history yet.
  if (own.historyId === "" || ownLine.includes(other.historyId)) return false;
  return other.continues.some((id) => isSameInstallation || ownLine.includes(id));
}

/** @throws UnusableDataDirectory if a member's address leads to a cluster that replaces this node's. */
export async function checkNoSuccessor(
  { memberList, machine }: Cluster,
  installation: Installation,
  dialling: Dialling,
): Promise<void> {
  const own = { historyId: machine.historyId, continues: machine.continuedHistories };
  const checks = memberList.peersOf(memberList.applied.configuration).map(async ({ name, address }) => {
    const found = await discover(address, dialling).catch(() => undefined);
    if (found?.name !== name || found.scope !== installation.scope) return;
    if (!replaces(found, own, mismatchOf(installation, found) === undefined)) return;
    throw new UnusableDataDirectory(
      `${name} at ${address} serves a cluster that was restored or recovered, and this node has the old cluster's data. To join the new cluster, empty this node's directory and add the node with \`quorate member add\`. To keep the old cluster, stop ${name}, empty its directory, and start this node again`,
    );
  });
  await Promise.all(checks);
}
