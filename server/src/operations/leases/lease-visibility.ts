import { isSequential, type Key, type LeaseId, type StateMachine } from "../../state-machine/index.ts";
import type { Problem } from "../errors.ts";
import { keyRange } from "../ranges.ts";

/**
 * Returns an error unless the user may see a lease's status and process. Besides its owner, whoever may read a
 * lock sees the leases of the entries in its queue.
 */
export function checkStatus(
  machine: StateMachine,
  user: string,
  id: LeaseId,
  lockEntry: Key | undefined,
): Problem | undefined {
  const denial = machine.auth.checkLease(user, id, "none");
  if (denial === undefined || lockEntry === undefined) return denial;
  // Checked before the entry is read, so that the error does not tell whether it exists.
  const unreadable = machine.auth.checkScope(user, "read", { key: lockEntry, recursive: false });
  if (unreadable !== undefined) return unreadable;
  const found = machine.read({ ...keyRange(lockEntry), keysOnly: true });
  const entry = found.kind === "error" ? undefined : found.entries[0]?.entry;
  const queue = lockEntry.slice(0, lockEntry.lastIndexOf("/"));
  return entry?.lease === id && isSequential(queue, entry) ? undefined : denial;
}
