import type { Written } from "@quorate/proto";
import {
  AlarmRequest_AlarmAction as Action,
  type AlarmResponse,
  AlarmType,
  type DefragmentResponse,
  type DowngradeResponse,
  type HashKVResponse,
  type HashResponse,
  Maintenance,
  type MoveLeaderResponse,
  type StatusResponse,
} from "@quorate/proto/etcd";
import type { Node } from "../../../node/node.js";
import { changes, reads } from "../../../operations/calls.js";
import { etcdError, unimplemented } from "../errors.js";
import { ETCD_VERSION } from "../etcd-version.js";
import type { Headers } from "../header.js";
import { type StreamMethod, streaming, type UnaryMethod, unary } from "../method.js";
import { administer, memberOf } from "./member-methods.js";
import { SnapshotStream } from "./snapshot.js";

const { method } = Maintenance;

/** What monitoring asks must get through under any load. */
const probe = { ...reads("user"), isLimited: false };

/** The calls of etcd's Maintenance service. */
export function maintenanceMethods(node: Node, headers: Headers): (UnaryMethod | StreamMethod)[] {
  /** The same on all nodes that have applied the same entries. */
  const stateHash = async (): Promise<number> => {
    await node.whole();
    return Number.parseInt(node.machine.hash.slice(-8), 16);
  };
  return [
    unary(method.status, probe, async (): Promise<Written<StatusResponse>> => {
      await node.whole();
      const { machine, status, leader, isLearner } = node;
      return {
        $typeName: "etcdserverpb.StatusResponse",
        header: headers.now(),
        version: ETCD_VERSION,
        dbSize: machine.spaceBytes,
        leader,
        raftIndex: status.commitIndex,
        raftTerm: status.term,
        raftAppliedIndex: machine.appliedIndex,
        errors: leader === 0 ? ["etcdserver: no leader"] : [],
        dbSizeInUse: machine.spaceBytes - machine.historyBytes,
        isLearner,
      };
    }),
    unary(method.alarm, probe, async ({ action }): Promise<Written<AlarmResponse>> => {
      if (action === Action.ACTIVATE) throw unimplemented("alarms are raised by the nodes themselves");
      // There is nothing to disarm: an alarm ends when its cause does.
      const isFull = node.disk.isLow || node.memory.isLow;
      const alarm = {
        $typeName: "etcdserverpb.AlarmMember",
        memberID: node.status.id,
        alarm: AlarmType.NOSPACE,
      } as const;
      return {
        $typeName: "etcdserverpb.AlarmResponse",
        header: headers.now(),
        alarms: isFull ? [alarm] : [],
      };
    }),
    unary(
      method.defragment,
      changes("administrator"),
      // The file of the state needs none.
      async (): Promise<Written<DefragmentResponse>> => ({
        $typeName: "etcdserverpb.DefragmentResponse",
        header: headers.now(),
      }),
    ),
    unary(method.hash, reads("administrator"), async (): Promise<Written<HashResponse>> => {
      const hash = await stateHash();
      return { $typeName: "etcdserverpb.HashResponse", header: headers.now(), hash };
    }),
    unary(method.hashKV, reads("administrator"), async ({ revision }): Promise<Written<HashKVResponse>> => {
      const hash = await stateHash();
      const { compactedRevision: compactRevision, revision: now } = node.machine;
      if (revision !== 0n && revision !== BigInt(now)) {
        throw unimplemented("only the hash of the current state is known");
      }
      return { $typeName: "etcdserverpb.HashKVResponse", header: headers.now(), hash, compactRevision };
    }),
    unary(
      method.moveLeader,
      changes("administrator"),
      async ({ targetID }): Promise<Written<MoveLeaderResponse>> => {
        const target = await memberOf(node, targetID);
        if (target === undefined || target.role === "learner") throw etcdError("badLeaderTransferee");
        const value = { $typeName: "quorate.v1.TransferLeadershipRequest", member: target.name } as const;
        if (target.id !== node.leader) await administer(node, { case: "transfer", value });
        return { $typeName: "etcdserverpb.MoveLeaderResponse", header: headers.now() };
      },
    ),
    unary(
      method.downgrade,
      changes("administrator"),
      (): Promise<Written<DowngradeResponse>> =>
        Promise.reject(unimplemented("there is no downgrade of a running cluster")),
    ),
    streaming(
      method.snapshot,
      changes("administrator"),
      (stream) => new SnapshotStream(stream, node, headers),
    ),
  ];
}
