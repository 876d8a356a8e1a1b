import type { ConfigurationAt } from "./members/configuration.ts";

/** The settings of a Raft node, and its source of randomness. */
export interface RaftConfig {
  /** This node's id, a positive number. */
  readonly id: number;
  /**
   * The configuration in effect at the applied index: the one saved with the state or, at index 0, the
   * initial one, which is the same on every initial member. Empty on a joining node, which waits for a
   * leader.
   */
  readonly configuration: ConfigurationAt;
  /** The election timeout in ticks, before jitter is added. */
  readonly electionTicks: number;
  /** Ticks between a leader's heartbeats. */
  readonly heartbeatTicks: number;
  /** Maximum bytes of entries in one AppendEntries; a single entry may be larger. */
  readonly appendBytesMax: number;
  /** Maximum number of unanswered AppendEntries to a follower. */
  readonly inflightMessagesMax: number;
  /** Maximum bytes of entries in flight to a follower; the last message may exceed it. */
  readonly inflightBytesMax: number;
  /**
   * Proposals are rejected once this many bytes are uncommitted. The last accepted proposal may exceed the
   * limit.
   */
  readonly uncommittedBytesMax: number;
  /** Maximum bytes of applied entries kept in memory, for followers that lag slightly. */
  readonly cacheBytesMax: number;
  /** Uniform in [0, 1): the only source of randomness. */
  readonly random: () => number;
}
