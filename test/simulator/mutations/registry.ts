import { accessMutations } from "./access.ts";
import { autopilotMutations } from "./autopilot.ts";
import { availabilityMutations } from "./availability.ts";
import { cloneMutations } from "./clones.ts";
import { connectionMutations } from "./connections.ts";
import { containerMutations } from "./containers.ts";
import { copyMutations } from "./copies.ts";
import { discoveryMutations } from "./discovery.ts";
import { diskSpaceMutations } from "./disk-space.ts";
import { durabilityMutations } from "./durability.ts";
import { electionMutations } from "./elections.ts";
import { etcdGuaranteeMutations } from "./etcd-guarantees.ts";
import { expiryMutations } from "./expiry.ts";
import { frameMutations } from "./frames.ts";
import { groupCommitMutations } from "./group-commit.ts";
import { hearingMutations } from "./hearing.ts";
import { historyMutations } from "./histories.ts";
import { jobMutations } from "./jobs.ts";
import { leaseMutations } from "./leases.ts";
import { loadMutations } from "./load.ts";
import { lockMutations } from "./locks.ts";
import { membershipMutations } from "./membership.ts";
import { messageMutations } from "./messages.ts";
import type { Mutation } from "./mutation.ts";
import { ownershipMutations } from "./ownership.ts";
import { partitionMutations } from "./partitions.ts";
import { readMutations } from "./reads.ts";
import { replicationMutations } from "./replication.ts";
import { roundMutations } from "./rounds.ts";
import { serviceMutations } from "./service.ts";
import { slowReaderMutations } from "./slow-readers.ts";
import { stallMutations } from "./stalls.ts";
import { stateMutations } from "./state.ts";
import { stepMutations } from "./steps.ts";
import { storageMutations } from "./storage.ts";
import { transactionMutations } from "./transactions.ts";
import { watchMutations } from "./watches.ts";

/** All mutations. */
export const mutations: readonly Mutation[] = [
  ...electionMutations,
  ...replicationMutations,
  ...membershipMutations,
  ...readMutations,
  ...durabilityMutations,
  ...groupCommitMutations,
  ...stateMutations,
  ...stepMutations,
  ...leaseMutations,
  ...expiryMutations,
  ...ownershipMutations,
  ...lockMutations,
  ...transactionMutations,
  ...roundMutations,
  ...watchMutations,
  ...slowReaderMutations,
  ...discoveryMutations,
  ...copyMutations,
  ...partitionMutations,
  ...messageMutations,
  ...etcdGuaranteeMutations,
  ...jobMutations,
  ...hearingMutations,
  ...stallMutations,
  ...loadMutations,
  ...frameMutations,
  ...serviceMutations,
  ...availabilityMutations,
  ...connectionMutations,
  ...historyMutations,
  ...storageMutations,
  ...diskSpaceMutations,
  ...autopilotMutations,
  ...containerMutations,
  ...cloneMutations,
  ...accessMutations,
];

/** @throws Error for an unknown name. */
export function findMutation(name: string): Mutation {
  const mutation = mutations.find((each) => each.name === name);
  if (mutation === undefined) {
    throw new Error(`no mutation "${name}": npm run mutations -- --list shows them all`);
  }
  return mutation;
}
