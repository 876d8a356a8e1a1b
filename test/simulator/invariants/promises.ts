import type { NodePromise } from "../observation.ts";
import type { DurableDisk } from "./durable-disk.ts";
import { violated } from "./violation.ts";

/**
 * ES and DUR, checked at the sender: a node may send a vote or an acknowledgement only once it is durable.
 * Sending it earlier is a violation even if no crash exposes it. A candidate or leader must have persisted
 * its own vote, but a leader may send entries before persisting them. A destroyed disk may have held votes
 * and acknowledgements, so its node must never send again.
 */
export function checkPromise(disk: DurableDisk, promise: NodePromise): void {
  if (disk.destroyed) {
    violated("DUR", `node ${disk.nodeId}, whose disk was destroyed, goes on under its old id`, {
      ...promise,
    });
  }
  switch (promise.kind) {
    case "term":
      return checkTerm(disk, promise.term);
    case "vote":
      return checkVote(disk, promise.term, promise.candidate);
    case "ownVote":
      return checkVote(disk, promise.term, disk.nodeId);
    case "append": {
      const { term, index, entryTerm } = promise;
      // The entry was appended in `term`, and replaced by a newer leader before it was written. By leader
      // completeness no majority had it, so this response cannot let the old leader commit it.
      if (disk.term > term) return;
      const durable =
        entryTerm === undefined
          ? index <= Math.max(disk.start.index, disk.lastIndex)
          : disk.holds(index, entryTerm);
      if (durable) return;
      violated("DUR", `node ${disk.nodeId} acknowledges entry ${index} before it is on its disk`, {
        ...promise,
        durableIndex: disk.lastIndex,
        durableTerm: disk.termAt(index),
      });
    }
  }
}

function checkTerm(disk: DurableDisk, term: number): void {
  if (disk.term >= term) return;
  violated("DUR", `node ${disk.nodeId} responds in term ${term} before that is on its disk`, {
    term,
    durableTerm: disk.term,
  });
}

function checkVote(disk: DurableDisk, term: number, candidate: number): void {
  if (disk.term > term || (disk.term === term && disk.vote === candidate)) return;
  violated("ES", `node ${disk.nodeId} votes for ${candidate} in term ${term} before that is on its disk`, {
    term,
    candidate,
    durable: { term: disk.term, vote: disk.vote },
  });
}
