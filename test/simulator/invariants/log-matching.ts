import type { LogEntry } from "../../../server/src/raft/index.ts";
import type { DurableDisk } from "./durable-disk.ts";
import { violated } from "./violation.ts";

interface Known {
  readonly entry: LogEntry;
  readonly previousTerm: number;
  readonly nodeId: number;
}

/** Exceeds any index, so that a term and an index can be packed into one number below 2^53. */
const INDEX_SPAN = 2 ** 32;

/**
 * Log matching (LM): if two logs contain an entry with the same index and term, they are identical up to that
 * entry. By induction, it is sufficient to check that entries with the same index and term have the same
 * content and the same previous term.
 */
export class LogMatching {
  readonly #known = new Map<number, Known>();

  /** Checks entries written to a disk, whose log must hold the entry that precedes them. */
  persisted(disk: DurableDisk, entries: readonly LogEntry[]): void {
    const first = entries[0];
    if (first === undefined) return;
    let previousTerm = disk.termAt(first.index - 1);
    let previousIndex = first.index - 1;
    if (previousTerm === undefined) {
      violated("LM", `node ${disk.nodeId} writes entry ${first.index} to a log that ends elsewhere`, {
        node: disk.nodeId,
        index: first.index,
        logStart: disk.start.index,
        logEnd: disk.lastIndex,
      });
    }
    for (const entry of entries) {
      if (entry.index !== previousIndex + 1 || entry.term < previousTerm) {
        violated("LM", `node ${disk.nodeId}: entry ${entry.index} of term ${entry.term} is out of order`, {
          node: disk.nodeId,
          index: entry.index,
          term: entry.term,
          previousIndex,
          previousTerm,
        });
      }
      this.#compare(disk.nodeId, entry, previousTerm);
      previousTerm = entry.term;
      previousIndex = entry.index;
    }
  }

  #compare(nodeId: number, entry: LogEntry, previousTerm: number): void {
    const name = entry.term * INDEX_SPAN + entry.index;
    const known = this.#known.get(name);
    if (known === undefined) {
      this.#known.set(name, { entry, previousTerm, nodeId });
      return;
    }
    const contents = sameContents(known.entry, entry);
    if (contents && known.previousTerm === previousTerm) return;
    const what = contents ? "different terms before it" : "different contents";
    violated("LM", `entry ${entry.index} of term ${entry.term} has ${what} on two nodes`, {
      index: entry.index,
      term: entry.term,
      nodes: [known.nodeId, nodeId],
      previousTerms: [known.previousTerm, previousTerm],
    });
  }
}

/** Whether two entries have the same content, whatever their positions. */
export function sameContents(left: LogEntry, right: LogEntry): boolean {
  return left.kind === right.kind && Buffer.compare(left.data, right.data) === 0;
}
