import type { Applied } from "../state-machine/index.ts";

/** The position of a node's state in the log. */
export interface StatePosition {
  /** Index of the last applied entry. */
  readonly index: number;
  readonly revision: number;
  /** Hash of the whole state. */
  readonly hash: string;
}

/** A log entry that a node has applied, and its effects. */
export interface AppliedEntry
  extends StatePosition,
    Pick<Applied, "results" | "leasesGranted" | "leasesEnded"> {
  /** The batch of commands that it held; undefined for an entry without commands. */
  readonly batch: { readonly origin: bigint; readonly batchId: number } | undefined;
  /** Whether it changed the members of the cluster. */
  readonly isConfiguration: boolean;
}

/** The events of a node. `event-order.ts` defines which of its parts are notified, and in which order. */
export interface PartEvents {
  /** An entry was applied to the state. */
  applied(entry: AppliedEntry): void;
  /** A snapshot has replaced state and log. */
  installed(state: StatePosition): void;
  /** The leader or term changed, or the leader started or stopped receiving this node's messages. */
  leaderChanged(): void;
  /** Messages to the leader were lost, so requests to it may never be answered. It may still lead. */
  leaderUnreachable(): void;
  /** Ticks of Raft's clock have passed: one, or several on an idle node. `nowMs` is monotonic. */
  tick(nowMs: number, ticks: number): void;
  /** The node is stopping. Pending requests must be completed now. */
  stop(): void;
}

/** A node component. It implements a method for each event that it handles. */
export type Part = Partial<PartEvents>;
