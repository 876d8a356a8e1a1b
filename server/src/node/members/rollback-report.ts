import type { Logger } from "pino";
import type { Raft, Rollback } from "../../raft/index.ts";
import type { Decommission } from "./decommission.ts";
import type { MemberList } from "./member-list.ts";

/** Why a node with a `conflict` is not ready. */
export const CONFLICT_REASON =
  "this node holds committed entries that the leader lacks: the other members run on older copies of their data";

/** The dependencies of `RollbackReport`. */
export interface RollbackReportParts {
  readonly raft: Pick<Raft, "rollback">;
  readonly memberList: Pick<MemberList, "nameOf">;
  readonly decommission: Pick<Decommission, "disown">;
  readonly logger: Logger;
}

/**
 * Acts on a rollback that Raft has detected. A node that lost entries stops permanently. A node that has
 * entries that the leader lost keeps running, so that its status can explain this, and keeps its data.
 */
export class RollbackReport {
  readonly #parts: RollbackReportParts;
  #reported: Rollback | undefined;

  constructor(parts: RollbackReportParts) {
    this.#parts = parts;
  }

  /**
   * Call it after Raft has handled messages.
   * @throws UnusableDataDirectory if this node has lost entries, after marking its directory.
   */
  check(): void {
    const { raft, memberList, decommission, logger } = this.#parts;
    const { rollback } = raft;
    if (rollback === undefined || rollback === this.#reported) return;
    this.#reported = rollback;
    const { kind, index } = rollback;
    const leader = memberList.nameOf(rollback.leader);
    if (kind === "lost") {
      throw decommission.disown(
        `it lacks log entry ${index}, which the member has acknowledged to ${leader}. The volume was restored from a snapshot, or its disk lost synced writes`,
      );
    }
    logger.error(
      { index, leader },
      `${CONFLICT_REASON}. Keep this directory: see \`quorate runbook damaged-data-directory\``,
    );
  }
}
