import type { JointOwnership, Ownership } from "./options.ts";

/** Whether a fence consists of several locks. */
export function isJoint(fence: Ownership | JointOwnership | null | undefined): fence is JointOwnership {
  return fence !== undefined && fence !== null && "locks" in fence;
}

/** The locks of a fence. */
export function locksOf(fence: Ownership | JointOwnership): readonly Ownership[] {
  return isJoint(fence) ? fence.locks : [fence];
}

/** The keys of a fence, for a message. */
export function keysOf(fence: Ownership | JointOwnership): string {
  return locksOf(fence)
    .map(({ key }) => key)
    .join(", ");
}
