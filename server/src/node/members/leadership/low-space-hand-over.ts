import type { Logger } from "pino";
import { bounds } from "../../../bounds.js";
import type { Raft } from "../../../raft/index.js";
import type { Part } from "../../part.js";
import type { MemberList } from "../member-list.js";
import { heirOf } from "./heir.js";

/** Dependencies of {@link LowSpaceHandOver}. */
export interface LowSpaceHandOverParts {
  readonly raft: Pick<Raft, "configuration" | "leadsUpToDate" | "followers" | "transferLeadership">;
  readonly memberList: Pick<MemberList, "priorityOf">;
  /** This node's disk and memory. */
  readonly room: { readonly isLow: boolean };
  /** Whether a follower has reported enough free space. */
  readonly hasRoom: (id: number) => boolean;
  readonly logger: Logger;
}

/**
 * A leader that is low on disk space or memory hands over to a voter that is not: a leader writes most, and
 * its failure would cost an election. A voter that does not follow the log could not take over.
 */
export class LowSpaceHandOver implements Part {
  readonly #parts: LowSpaceHandOverParts;
  #nextMs = 0;

  constructor(parts: LowSpaceHandOverParts) {
    this.#parts = parts;
  }

  tick(nowMs: number): void {
    const { raft, memberList, room, hasRoom, logger } = this.#parts;
    if (!room.isLow || !raft.leadsUpToDate || nowMs < this.#nextMs) return;
    const heir = heirOf(
      raft,
      (id) => memberList.priorityOf(id),
      ({ id, state }) => state === "replicate" && hasRoom(id),
    );
    if (heir === undefined || !raft.transferLeadership(heir).accepted) return;
    this.#nextMs = nowMs + bounds.diskSpaceHandOverMs;
    logger.warn(
      { peer: heir },
      "low on disk space or memory: handing leadership over to a node that has enough",
    );
  }
}
