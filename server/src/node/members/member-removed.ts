/** Signals that this node was permanently removed from the cluster and should exit. */
export class MemberRemoved extends Error {
  override readonly name = "MemberRemoved";
}
