import { levelOf } from "@quorate/common/feature-levels";
import type { Logger } from "pino";
import type { Raft } from "../../raft/index.js";
import type { MemberList } from "../members/member-list.js";
import type { Part } from "../part.js";
import type { Capacity } from "./capacity.js";

/** What detecting a lack of space needs. */
export interface LowSpaceParts {
  readonly self: number;
  readonly raft: Pick<Raft, "configuration" | "isSilent">;
  readonly memberList: Pick<MemberList, "formatOf">;
  readonly capacity: Pick<Capacity, "isLow">;
  readonly logger: Logger;
}

/**
 * What a leader does when disks or memory fill up: its own, or those of other members, which report with
 * every heartbeat response.
 *
 * Invariant: while any voter that takes part is low on space, puts are accepted only as long as a majority of
 * all voters takes part and is not low. So client writes never cost the cluster its majority by filling disks
 * or memory: a minority that is low may stop while the others go on; beyond that, puts are refused, and the
 * remaining room is for deletes, leases and administration. The leader's decision becomes a limit in the
 * replicated state, so every node refuses the same puts.
 */
export class LowSpaceControl implements Part {
  readonly #parts: LowSpaceParts;
  /** Whether each follower was low when it last answered this leader. */
  readonly #reports = new Map<number, boolean>();
  #stopped = false;

  constructor(parts: LowSpaceParts) {
    this.#parts = parts;
  }

  /** A member answered a heartbeat. */
  heard(from: number, isLow: boolean): void {
    this.#reports.set(from, isLow);
  }

  /**
   * Whether a follower has reported enough free space. A follower whose version cannot report it counts as
   * low.
   */
  hasSpace(id: number): boolean {
    return (
      this.#reports.get(id) === false && this.#parts.memberList.formatOf(id) >= levelOf("lowSpaceReports")
    );
  }

  /** Leader or term changed: earlier reports may be out of date. */
  leaderChanged(): void {
    this.#reports.clear();
  }

  /**
   * Whether to refuse puts from now on; `already` says whether they are refused now. A leader calls this
   * regularly.
   */
  stopsGrowth(already: boolean): boolean {
    const stops = this.#judge() ?? already;
    if (stops !== this.#stopped) {
      const { logger } = this.#parts;
      if (stops)
        logger.warn(
          "too few voters have enough disk space and memory: puts are rejected until that is fixed",
        );
      else logger.info("a majority of the voters has enough disk space and memory: puts are accepted again");
    }
    this.#stopped = stops;
    return stops;
  }

  /** Undefined until every voter that takes part has reported. */
  #judge(): boolean | undefined {
    const { self, raft, capacity } = this.#parts;
    const voters = raft.configuration.members.filter(({ role }) => role === "voter");
    let low = 0;
    let ample = 0;
    for (const { id } of voters) {
      // Skip unresponsive voters. A voter that has not yet contacted a new leader counts as unknown instead.
      if (id !== self && raft.isSilent(id)) continue;
      const isLow = id === self ? capacity.isLow : this.#reports.get(id);
      if (isLow === undefined) return undefined;
      if (isLow) low += 1;
      else ample += 1;
    }
    return low > 0 && ample <= voters.length / 2;
  }
}
