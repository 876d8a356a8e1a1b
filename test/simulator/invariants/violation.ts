/** The invariants that a run is checked against. */
export type InvariantName =
  /** One leader per term. */
  | "ES"
  /** Log matching. */
  | "LM"
  /** A leader holds everything committed. */
  | "LC"
  /** The same command at each applied index. */
  | "SMS"
  /** Nothing decreases. */
  | "MONO"
  /** Only one process speaks for a member: the newest that a node has heard from. */
  | "ID"
  /** Whatever is acknowledged or committed survives. */
  | "DUR"
  /** Each mutation takes effect once. */
  | "EO"
  | "ORDER"
  /** Equal state at equal index. */
  | "HASH"
  /** Linearizable, and a definite error means that nothing happened. */
  | "LIN"
  /** A read reflects everything committed when it began. */
  | "READ"
  /** Watches are ordered, complete, unique and atomic. */
  | "WATCH"
  /** Local copies equal the original at their revision. */
  | "COPY"
  /** Leases end in time, and nothing outlives them. */
  | "LEASE"
  /** A granted lock is owned, by one client. */
  | "MUTEX"
  /** No outdated token is accepted. */
  | "FENCE"
  /** Transactions that read first are serializable, and applied once. */
  | "STM"
  /** The parties of a barrier proceed together, in the right number. */
  | "BARRIER"
  /** No number is given out twice. */
  | "IDS"
  /** A session's states follow their order. */
  | "SESSION"
  /** An instance of a service can be found while its program runs, and hardly any longer. */
  | "DISCOVERY"
  /** A partition has one worker, and is handed over only when its work has ended. */
  | "PARTITION"
  /** A message stays in its queue until work on it succeeds, and repeated deliveries are marked. */
  | "QUEUE"
  /** A cluster job begins at most once for each scheduled time. */
  | "JOB"
  /** A voter that nobody asked to remove is removed only after another has taken its place. */
  | "SPARE"
  /** Only a member that has lost its data is replaced, by its own node and under a new ID. */
  | "REPLACE"
  /** What a node decides by itself follows from what it knew. */
  | "DECISION"
  /** Without faults the leader stays, and everybody is served in time. */
  | "CALM"
  /** During faults, clients that see a majority are served, and hopeless calls end. */
  | "PROGRESS"
  /** A node that entries do not reach stops serving, and one that cannot replicate stops leading. */
  | "HEALTH"
  /** A node reads exactly the frames that its peer sent. */
  | "FRAMES"
  /** Clients get documented errors only, and none that only a defect explains. */
  | "CODE"
  /** Nothing from one history is continued in another. */
  | "HISTORY"
  /** Nobody does, sees or is told anything without the right to it. */
  | "AUTH";

/** An invariant was violated. */
export class InvariantViolated extends Error {
  override readonly name = "InvariantViolated";
  readonly invariant: InvariantName;
  /** The values behind the message. */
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
