import type { Node } from "../../node/node.ts";
import type { Key, LeaseId, LeaseInfo, Right, StateMachine } from "../../state-machine/index.ts";
import type { Problem } from "../errors.ts";
import type { Client } from "../origin.ts";
import type { ReadPace } from "../reads/read-pace.ts";

// A lease granted before authentication was enabled has no owner, and its client must be able to keep
// renewing it as some user. So any user may renew it, but it gives no additional access to its keys.

/** Maximum number of keys whose permissions are checked per event-loop iteration (about a millisecond). */
const STEP_KEYS = 1_024;

/** Returns an error if the user lacks the permission for any of these keys, otherwise undefined. */
export function checkKeys(
  { auth }: Pick<StateMachine, "auth">,
  user: string,
  right: Right,
  keys: Iterable<Key>,
): Problem | undefined {
  for (const key of keys) {
    const denial = auth.checkScope(user, right, { key, recursive: false });
    if (denial !== undefined) return denial;
  }
  return undefined;
}

/**
 * Whether the user's permissions on a lease's keys must be checked before the user may revoke the lease or
 * list its keys.
 */
export function isOwnerless({ auth }: Pick<StateMachine, "auth">, user: string, lease: LeaseInfo): boolean {
  return auth.isOn && lease.owner === "" && !lease.isShared && auth.person(user)?.isAdministrator !== true;
}

/**
 * Checks that a client may revoke an ownerless lease, which deletes its keys, and calls `done` with the
 * error, if any. A lease may have a million keys, so the check runs in steps on arrival instead of at apply
 * time.
 */
export function checkEnd(
  node: Pick<Node, "machine" | "read">,
  pace: Pick<ReadPace, "run" | "runLater">,
  client: Client,
  id: LeaseId,
  done: (problem?: Problem) => void,
): void {
  const lookAfter = (after: Key): void => {
    const { machine } = node;
    const lease = machine.leaseInfo(id);
    if (lease === undefined || !isOwnerless(machine, client.user, lease)) {
      done();
      return;
    }
    const keys: Key[] = [];
    for (const key of lease.keys(after === "" ? "" : `${after}\0`)) {
      keys.push(key);
      if (keys.length === STEP_KEYS) break;
    }
    const denial = checkKeys(machine, client.user, "delete", keys);
    const last = keys[STEP_KEYS - 1];
    if (denial !== undefined || last === undefined) done(denial);
    else pace.runLater(() => lookAfter(last), done, client);
  };
  // A node that lags may not know the lease yet, or not all of its keys.
  node.read((failure) => {
    if (failure === undefined) pace.run(() => lookAfter(""), done, client);
    else done(failure);
  });
}
