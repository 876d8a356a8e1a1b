import type { ConfigurationAt, RaftConfig } from "../raft/index.ts";
import { nodeBounds } from "./bounds.ts";
import type { NodeOptions } from "./node-options.ts";

/** Number of Raft ticks per heartbeat interval. High enough for randomized election timeouts to differ. */
const TICKS_PER_HEARTBEAT = 4;

/** Returns the duration of a Raft tick in milliseconds. */
export function tickMsOf({ heartbeatMs }: NodeOptions): number {
  return heartbeatMs / TICKS_PER_HEARTBEAT;
}

/**
 * Builds the Raft settings from a node's options. `configuration` is the membership as of the applied index.
 */
export function raftConfigOf(options: NodeOptions, configuration: ConfigurationAt): RaftConfig {
  return {
    id: options.identity.memberId,
    configuration,
    heartbeatTicks: TICKS_PER_HEARTBEAT,
    electionTicks: Math.ceil(options.electionTimeoutMs / tickMsOf(options)),
    appendBytesMax: nodeBounds.appendBytesMax,
    inflightMessagesMax: nodeBounds.appendInFlightMax,
    inflightBytesMax: nodeBounds.appendInFlightBytesMax,
    uncommittedBytesMax: nodeBounds.uncommittedBytesMax,
    cacheBytesMax: nodeBounds.logCacheBytesMax,
    random: Math.random,
  };
}
