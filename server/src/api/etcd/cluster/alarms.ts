import type { Written } from "#proto";
import {
  AlarmRequest_AlarmAction as Action,
  type AlarmMember,
  type AlarmRequest,
  AlarmType,
} from "#proto/etcd";
import type { NodeInfo } from "../../../operations/node-info.ts";
import type { Operations } from "../../../operations/operations.ts";
import { unimplemented } from "../errors.ts";

/**
 * etcd's NOSPACE alarm. A node reports a local alarm while it lacks space, and clears it automatically. An
 * alarm raised by an administrator is replicated, and stays until it is disarmed.
 */
export class Alarms {
  readonly #node: Pick<NodeInfo, "disk" | "memory" | "status">;
  readonly #operations: Pick<Operations, "state" | "cluster">;

  constructor(
    node: Pick<NodeInfo, "disk" | "memory" | "status">,
    operations: Pick<Operations, "state" | "cluster">,
  ) {
    this.#node = node;
    this.#operations = operations;
  }

  /** Decimal IDs of the members for which the alarm is raised, as known to this node. */
  get members(): readonly string[] {
    const { disk, memory, status } = this.#node;
    const { raisedAlarms, isFull } = this.#operations.state;
    return disk.isLow || memory.isLow || isFull
      ? [...new Set([...raisedAlarms, String(status.id)])]
      : raisedAlarms;
  }

  /** Serves an Alarm request. Resolves to the alarms that it lists, raises or disarms. */
  async serve({ action, memberID, alarm }: AlarmRequest, user: string): Promise<Written<AlarmMember>[]> {
    const { state, cluster } = this.#operations;
    const isRaised = action === Action.ACTIVATE;
    if (isRaised && alarm === AlarmType.CORRUPT) {
      throw unimplemented("the CORRUPT alarm cannot be raised: a node whose state is corrupt stops");
    }
    if (alarm !== AlarmType.NOSPACE && (alarm !== AlarmType.NONE || action !== Action.GET)) return [];
    const members = await state.linearizableRead(() => this.members);
    if (action === Action.GET) return members.map(toAlarm);
    const member = String(memberID);
    if (isRaised || state.raisedAlarms.includes(member)) await cluster.setAlarm(user, member, isRaised);
    return isRaised || members.includes(member) ? [toAlarm(member)] : [];
  }
}

function toAlarm(member: string): Written<AlarmMember> {
  return { $typeName: "etcdserverpb.AlarmMember", memberID: BigInt(member), alarm: AlarmType.NOSPACE };
}
