import { UnknownFormat } from "../../../server/src/codec/command-format.ts";
import { InvariantViolation } from "../../../server/src/raft/index.ts";
import { DiskFailure, SimulatedCrash } from "../disk/disk-faults.ts";
import type { SimulatedNode } from "./simulated-node.ts";

/** Returns whether the node exited because it found data from a newer version, or was too old to join. */
export function isTooNew(error: unknown): boolean {
  return error instanceof UnknownFormat || String(error).includes("too old for this cluster");
}

/** Whether the error says that the node is no longer a member. */
export function isRemoval({ leaving }: SimulatedNode, error: unknown): boolean {
  if (!leaving || !(error instanceof Error)) return false;
  const { name, message } = error;
  // A node that had not joined yet gets a "no such member" error instead.
  return (
    name === "MemberRemoved" ||
    /belongs to a member that was removed|there is no member|was removed from the cluster/.test(message)
  );
}

/**
 * Whether the error says that the node runs on a copied data directory, or that its member no longer exists.
 */
export function isDisowned(error: unknown): boolean {
  if (!(error instanceof Error)) return false;
  return (
    error.name === "MemberRemoved" ||
    (error.name === "UnusableDataDirectory" &&
      /is not the newest directory of|belongs to a member that was removed/.test(error.message)) ||
    // These errors occur when a process on a copied directory replaces a node that is starting or has just
    // joined.
    /the port is in use|was in use by another process until now/.test(error.message)
  );
}

/** Whether the error says that the node has lost entries that it acknowledged. */
export function isRollback(error: unknown): boolean {
  return isDisowned(error) && String(error).includes("it lacks log entry");
}

/** Whether a disk fault or a planned crash explains the error. */
export function isFault(error: unknown): boolean {
  for (let each = error; each instanceof Error; each = each.cause) {
    if (each instanceof SimulatedCrash || each instanceof DiskFailure) return true;
    if (each instanceof InvariantViolation) return false;
  }
  return false;
}
