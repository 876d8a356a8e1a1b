import { LEADER_PRIORITY_USUAL, type ServerOptions } from "../options/server-options.ts";
import type { Placement } from "../state-machine/index.ts";
import type { Identity } from "../storage/identity/identity-file.ts";

/** The memory of the process, which holds the state. */
export interface WatchedHeap {
  /**
   * The fraction of the heap limit or of the container's memory limit that live objects use, whichever is
   * higher; undefined while unknown.
   */
  readonly share: number | undefined;
  /** The lower of those two limits, in bytes. */
  readonly limitBytes: number;
  /** Bytes that the process can still allocate, in the heap and in its container; garbage counts as used. */
  readonly freeBytes: number;
  /** Runs a garbage collection to update `share`. This is slow. */
  collect(): void;
}

/** The options of a node: those that the operator sets, and what is derived from them. */
export interface NodeOptions extends ServerOptions {
  /** Its identity, as stored in the data directory. */
  readonly identity: Identity;
  /** Peer addresses by name from this node's options, which override those in the configuration. */
  readonly addressBook: ReadonlyMap<string, string>;
  readonly clientEndpoint: string;
  /** The newest command format that this node reads, and announces to the others. */
  readonly commandFormat: number;
  /** The process heap. If absent, memory is not monitored. */
  readonly heap?: WatchedHeap | undefined;
  /** Deletes old backups and audit files if the disk is short, also of space for a snapshot of `incomingBytes`. */
  readonly makeRoom?: ((incomingBytes?: number) => Promise<void>) | undefined;
}

/** Returns the configured location and role of the node, or undefined if all settings are defaults. */
export function placementOf(
  options: Pick<ServerOptions, "zone" | "leaderPriority" | "promotion" | "autoReplace">,
): Placement | undefined {
  const { zone, leaderPriority, promotion } = options;
  const seeksVote = promotion === "automatic" || options.autoReplace === "on";
  if (zone === "" && leaderPriority === LEADER_PRIORITY_USUAL && !seeksVote) return undefined;
  return { zone, leaderPriority, seeksVote };
}
