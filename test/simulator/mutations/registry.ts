import { accessMutations } from "./access.js";
import { autopilotMutations } from "./autopilot.js";
import { availabilityMutations } from "./availability.js";
import { cloneMutations } from "./clones.js";
import { connectionMutations } from "./connections.js";
import { containerMutations } from "./containers.js";
import { copyMutations } from "./copies.js";
import { discoveryMutations } from "./discovery.js";
import { diskSpaceMutations } from "./disk-space.js";
import { durabilityMutations } from "./durability.js";
import { electionMutations } from "./elections.js";
import { etcdGuaranteeMutations } from "./etcd-guarantees.js";
import { expiryMutations } from "./expiry.js";
import { frameMutations } from "./frames.js";
import { groupCommitMutations } from "./group-commit.js";
import { hearingMutations } from "./hearing.js";
import { historyMutations } from "./histories.js";
import { jobMutations } from "./jobs.js";
import { leaseMutations } from "./leases.js";
import { loadMutations } from "./load.js";
import { lockMutations } from "./locks.js";
import { membershipMutations } from "./membership.js";
import { messageMutations } from "./messages.js";
import type { Mutation } from "./mutation.js";
import { ownershipMutations } from "./ownership.js";
import { partitionMutations } from "./partitions.js";
import { readMutations } from "./reads.js";
import { replicationMutations } from "./replication.js";
import { roundMutations } from "./rounds.js";
import { serviceMutations } from "./service.js";
import { slowReaderMutations } from "./slow-readers.js";
import { stallMutations } from "./stalls.js";
import { stateMutations } from "./state.js";
import { stepMutations } from "./steps.js";
import { storageMutations } from "./storage.js";
import { transactionMutations } from "./transactions.js";
import { watchMutations } from "./watches.js";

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
