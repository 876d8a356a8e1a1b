import type { Written } from "#proto";
import {
  type AlarmResponse,
  type DefragmentResponse,
  type DowngradeResponse,
  type HashKVResponse,
  type HashResponse,
  Maintenance,
  type MoveLeaderResponse,
  type StatusResponse,
} from "#proto/etcd";
import type { BeginBackup } from "../../../backup/requested-backup.ts";
import { changes, local, reads } from "../../../operations/calls.ts";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { Operations } from "../../../operations/operations.ts";
import type { StateView } from "../../../operations/state-reader.ts";
import { etcdError, unimplemented } from "../errors.ts";
import { ETCD_CLUSTER_VERSION, ETCD_VERSION } from "../etcd-version.ts";
import type { Headers } from "../header.ts";
import { type StreamMethod, streaming, type UnaryMethod, unary } from "../method.ts";
import type { Alarms } from "./alarms.ts";
import { memberOf } from "./member-methods.ts";
import { SnapshotStream } from "./snapshot.ts";

const { method } = Maintenance;

/** Monitoring requests must succeed under any load. */
const probe = { ...reads("user"), isLimited: false };

/** Implements etcd's Maintenance service. */
export function maintenanceMethods(
  node: NodeInfo,
  { state, cluster }: Pick<Operations, "state" | "cluster">,
  headers: Headers,
  beginBackup: BeginBackup,
  alarms: Alarms,
): (UnaryMethod | StreamMethod)[] {
  /** The same on all nodes that have applied the same entries. */
  const stateHash = (view: StateView): number => Number.parseInt(view.hash.slice(-8), 16);
  return [
    unary(method.status, local(probe), () =>
      state.afterApply((view): Written<StatusResponse> => {
        const { status, leader, isLearner } = node;
        return {
          $typeName: "etcdserverpb.StatusResponse",
          header: headers.now(),
          version: ETCD_VERSION,
          dbSize: view.spaceBytes,
          leader,
          raftIndex: status.commitIndex,
          raftTerm: status.term,
          raftAppliedIndex: view.appliedIndex,
          errors: [
            ...(leader === 0 ? ["etcdserver: no leader"] : []),
            ...alarms.members.map((member) => `memberID:${member} alarm:NOSPACE `),
          ],
          dbSizeInUse: view.spaceBytes - view.historyBytes,
          isLearner,
          storageVersion: ETCD_CLUSTER_VERSION,
          dbSizeQuota: view.limits.spaceBytesMax,
          downgradeInfo: { $typeName: "etcdserverpb.DowngradeInfo", enabled: false, targetVersion: "" },
        };
      }),
    ),
    unary(method.alarm, probe, async (request, { user }): Promise<Written<AlarmResponse>> => {
      const found = await alarms.serve(request, user);
      return { $typeName: "etcdserverpb.AlarmResponse", header: headers.now(), alarms: found };
    }),
    unary(
      method.defragment,
      local(changes("administrator")),
      // The state file needs no defragmentation.
      async (): Promise<Written<DefragmentResponse>> => ({
        $typeName: "etcdserverpb.DefragmentResponse",
        header: headers.now(),
      }),
    ),
    unary(method.hash, local(reads("administrator")), async (): Promise<Written<HashResponse>> => {
      const hash = await state.afterApply(stateHash);
      return { $typeName: "etcdserverpb.HashResponse", header: headers.now(), hash };
    }),
    unary(method.hashKV, local(reads("administrator")), ({ revision }) =>
      state.afterApply((view): Written<HashKVResponse> => {
        const hash = stateHash(view);
        const { compactedRevision: compactRevision, revision: now } = view;
        if (revision !== 0n && revision !== BigInt(now)) {
          throw unimplemented("hashes of past revisions are not supported: omit the revision");
        }
        return {
          $typeName: "etcdserverpb.HashKVResponse",
          header: headers.now(),
          hash,
          compactRevision,
          hashRevision: now,
        };
      }),
    ),
    unary(
      method.moveLeader,
      changes("administrator"),
      async ({ targetID }): Promise<Written<MoveLeaderResponse>> => {
        const target = await state.linearizableRead(() => memberOf(node, targetID));
        if (target === undefined || target.role === "learner") throw etcdError("badLeaderTransferee");
        const value = { $typeName: "quorate.v1.TransferLeadershipRequest", member: target.name } as const;
        if (target.id !== node.leader) await cluster.changeMembers({ case: "transfer", value });
        return { $typeName: "etcdserverpb.MoveLeaderResponse", header: headers.now() };
      },
    ),
    unary(
      method.downgrade,
      changes("administrator"),
      (): Promise<Written<DowngradeResponse>> => Promise.reject(unimplemented("Downgrade is not supported")),
    ),
    streaming(
      method.snapshot,
      changes("administrator"),
      (stream) => new SnapshotStream(stream, beginBackup, headers),
    ),
  ];
}
