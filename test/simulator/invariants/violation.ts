/** The invariants that a run is checked against. */
export type InvariantName =
  /** Election safety: there is at most one leader per term. */
  | "ES"
  /** Log matching. */
  | "LM"
  /** Leader completeness: a leader's log contains all committed entries. */
  | "LC"
  /** State machine safety: all nodes apply the same command at each index. */
  | "SMS"
  /** Term, commit index and applied index never decrease. */
  | "MONO"
  /** Only one process acts as a member: the newest incarnation that a node has seen. */
  | "ID"
  /** Durability: acknowledged or committed writes are never lost. */
  | "DUR"
  /** Exactly once: no mutation is applied twice. */
  | "EO"
  | "ORDER"
  /** All nodes have the same state at the same applied index. */
  | "HASH"
  /** Operations are linearizable, and one that fails with a definite error has no effect. */
  | "LIN"
  /** A read reflects everything committed when it began. */
  | "READ"
  /** Watches are ordered, complete, unique and atomic. */
  | "WATCH"
  /** A client-side cache matches the store at the cache's revision. */
  | "COPY"
  /** Leases expire on time, and nothing attached to a lease outlives it. */
  | "LEASE"
  /** A key with a TTL expires on time, and its lease ends with it. */
  | "TTL"
  /** A change has the time at which its leader appended it. */
  | "TIME"
  /** A client that is granted a lock is its only owner. */
  | "MUTEX"
  /** Stale fencing tokens are rejected. */
  | "FENCE"
  /** Read-modify-write transactions are serializable, and applied once. */
  | "STM"
  /** A barrier releases the required number of parties together. */
  | "BARRIER"
  /** No ID is allocated twice. */
  | "IDS"
  /** A session's state transitions are valid. */
  | "SESSION"
  /** A service instance is registered while its process runs, and removed soon afterwards. */
  | "DISCOVERY"
  /** A partition has one worker, and is handed over only when its work has ended. */
  | "PARTITION"
  /** A message stays in its queue until work on it succeeds, and repeated deliveries are marked. */
  | "QUEUE"
  /** A cluster job begins at most once for each scheduled time. */
  | "JOB"
  /** A voter is removed automatically only after another has replaced it. */
  | "SPARE"
  /** Only a member that has lost its data is replaced, by its own node and under a new ID. */
  | "REPLACE"
  /** A node's automatic decisions follow from the information it had. */
  | "DECISION"
  /** Without faults, the leader is stable and every client is served in time. */
  | "CALM"
  /** During faults, clients that can reach a majority are served, and calls that cannot succeed fail. */
  | "PROGRESS"
  /** A client reports its state, keeps its leases, limits its dials, and leaves nothing behind. */
  | "CLIENT"
  /** A follower that receives no entries stops serving, and a leader that cannot replicate steps down. */
  | "HEALTH"
  /** A node reads exactly the frames that its peer sent. */
  | "FRAMES"
  /** Clients receive only documented errors, and none that indicates a bug. */
  | "CODE"
  /** No read, watch or request resumes across a change of the cluster's history ID. */
  | "HISTORY"
  /** No user reads, writes or receives anything without permission. */
  | "AUTH";

/** An invariant was violated. */
export class InvariantViolated extends Error {
  override readonly name = "InvariantViolated";
  readonly invariant: InvariantName;
  /** Diagnostic values that accompany the message. */
  readonly details: Readonly<Record<string, unknown>>;

  constructor(invariant: InvariantName, message: string, details: Readonly<Record<string, unknown>>) {
    super(`${invariant}: ${message}`);
    this.invariant = invariant;
    this.details = details;
  }
}

/** Throws InvariantViolated. */
export function violated(
  invariant: InvariantName,
  message: string,
  details: Readonly<Record<string, unknown>> = {},
): never {
  throw new InvariantViolated(invariant, message, details);
}
