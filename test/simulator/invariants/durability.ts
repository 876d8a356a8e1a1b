import type { LogPosition } from "../../../server/src/raft/index.ts";
import type { Membership, NodeView } from "../observation.ts";
import type { CommittedLog } from "./committed-log.ts";
import type { DurableDisk } from "./durable-disk.ts";
import { violated } from "./violation.ts";

/**
 * Checks durability (DUR) on disk: every committed entry is durable on a quorum, and no disk loses a
 * committed entry.
 */
export class Durability {
  readonly #committed: CommittedLog;
  readonly #disks: ReadonlyMap<number, DurableDisk>;

  constructor(committed: CommittedLog, disks: ReadonlyMap<number, DurableDisk>) {
    this.#committed = committed;
    this.#disks = disks;
  }

  /**
   * Called for the first node to learn of a commit. The entry, and by log matching all earlier ones, must be
   * durable on a quorum of the node's configuration before or after this step. A disk that lost the entry to
   * a fault counts, since its node may already have acknowledged it.
   */
  committed(node: NodeView, before: Membership): void {
    const index = this.#committed.index;
    const term = this.#committed.termOf(index) ?? 0;
    const after = node.configuration();
    if (this.#onQuorum(after, index, term) || this.#onQuorum(before, index, term)) return;
    const holders = [...this.#disks.values()].filter((disk) => disk.held(index, term));
    violated("DUR", `entry ${index} is committed and not durable on a quorum`, {
      node: node.id,
      index,
      term,
      voters: after.voters,
      durableOn: holders.map(({ nodeId }) => nodeId),
    });
  }

  #onQuorum({ voters }: Membership, index: number, term: number): boolean {
    let holders = 0;
    for (const voter of voters) if (this.#disks.get(voter)?.held(index, term) === true) holders += 1;
    return holders * 2 > voters.length;
  }

  /**
   * Returns the last entry that a disk must keep: the last one on it that was committed in or before the term
   * stored on the disk. The disk was not in the quorum of commits in later terms, so the leader of its stored
   * term may still overwrite those entries there.
   */
  lastCountedOn(disk: DurableDisk): LogPosition | undefined {
    return this.#lastOn(disk, this.#committed.before(disk.term + 1)?.index ?? 0);
  }

  /** The last committed entry up to `upTo` in the disk's log; undefined if there is none. */
  #lastOn(disk: DurableDisk, upTo: number): LogPosition | undefined {
    for (let index = Math.min(disk.lastIndex, upTo); index > disk.start.index; index -= 1) {
      const term = this.#committed.termOf(index) ?? 0;
      if (disk.termAt(index) === term) return { index, term };
    }
    return undefined;
  }

  /** Checks that a write did not destroy the committed entry that the disk had to keep. */
  checkKept(disk: DurableDisk, held: LogPosition | undefined, by: string): void {
    if (held === undefined || disk.holds(held.index, held.term)) return;
    violated("DUR", `node ${disk.nodeId}: ${by} destroyed committed entry ${held.index}`, {
      node: disk.nodeId,
      ...held,
      logStart: disk.start.index,
      logEnd: disk.lastIndex,
    });
  }

  /**
   * Checks that a node applies only entries on its own disk, so that its state never gets ahead of its log.
   */
  checkApplied(disk: DurableDisk, { index, term }: LogPosition): void {
    if (disk.held(index, term)) return;
    violated("DUR", `node ${disk.nodeId} applies entry ${index} before it is on its disk`, {
      node: disk.nodeId,
      index,
      durableIndex: disk.lastIndex,
    });
  }

  /** Checks that the log drops only entries already reflected in the on-disk state. */
  checkCut(disk: DurableDisk, start: LogPosition): void {
    if (start.index <= disk.stateIndex) return;
    violated(
      "DUR",
      `node ${disk.nodeId} cuts its log at ${start.index}, its state on disk is at ${disk.stateIndex}`,
      {
        node: disk.nodeId,
        start: start.index,
        stateIndex: disk.stateIndex,
      },
    );
  }

  /** Checks that a starting node has loaded every committed entry on its disk. */
  checkBoot(node: NodeView, disk: DurableDisk): void {
    const held = this.#lastOn(disk, this.#committed.index);
    if (held !== undefined && held.index >= node.firstIndex && node.termAt(held.index) !== held.term) {
      violated("DUR", `node ${node.id} starts without committed entry ${held.index}, which its disk holds`, {
        node: node.id,
        ...held,
        firstIndex: node.firstIndex,
        lastIndex: node.lastIndex,
      });
    }
    if (node.appliedIndex < node.firstIndex - 1) {
      violated(
        "DUR",
        `node ${node.id} starts at applied index ${node.appliedIndex}, its log at ${node.firstIndex}`,
        {
          node: node.id,
          appliedIndex: node.appliedIndex,
          firstIndex: node.firstIndex,
        },
      );
    }
  }
}
