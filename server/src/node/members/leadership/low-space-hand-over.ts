import type { Logger } from "pino";
import type { Raft } from "../../../raft/index.ts";
import { nodeBounds } from "../../bounds.ts";
import type { Part } from "../../part.ts";
import type { MemberList } from "../member-list.ts";
import { successorOf } from "./successor.ts";

/** Dependencies of {@link LowSpaceHandOver}. */
export interface LowSpaceHandOverParts {
  readonly raft: Pick<
    Raft,
    "configuration" | "isCaughtUpLeader" | "followers" | "status" | "transferLeadership"
  >;
  readonly memberList: Pick<MemberList, "priorityOf">;
  /** This node's disk and memory. */
  readonly capacity: { readonly isLow: boolean; readonly hasLostFiles?: boolean };
  /** Whether a follower has reported enough free space. */
  readonly hasSpace: (id: number) => boolean;
  readonly logger: Logger;
}

/**
 * Transfers leadership when the leader is low on disk space or memory, because the leader writes the most and
 * its failure would force an election. The target must be a voter that has enough space and is keeping up
 * with the log.
 */
export class LowSpaceHandOver implements Part {
  readonly #parts: LowSpaceHandOverParts;
  #nextMs = 0;

  constructor(parts: LowSpaceHandOverParts) {
    this.#parts = parts;
  }

  tick(nowMs: number): void {
    const { raft, memberList, capacity, hasSpace, logger } = this.#parts;
    if (!capacity.isLow || !raft.isCaughtUpLeader || nowMs < this.#nextMs) return;
    if (capacity.hasLostFiles) {
      // If a majority has lost its files, it accepts none of the uncommitted entries. A successor that has
      // them could then never commit its own first entry, and would serve no backup.
      const { commitIndex, lastIndex } = raft.status();
      if (commitIndex < lastIndex) return;
    }
    const successor = successorOf(
      raft,
      (id) => memberList.priorityOf(id),
      ({ id, state }) => state === "replicate" && hasSpace(id),
    );
    if (successor === undefined || !raft.transferLeadership(successor).accepted) return;
    this.#nextMs = nowMs + nodeBounds.diskSpaceHandOverMs;
    logger.warn(
      { peer: successor },
      capacity.hasLostFiles
        ? "files of the data directory are lost: handing leadership over"
        : "low on disk space or memory: handing leadership over to a node that has enough",
    );
  }
}
