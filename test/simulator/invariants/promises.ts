import type { NodePromise } from "../observation.js";
import type { DurableDisk } from "./durable-disk.js";
import { violated } from "./violation.js";

/**
 * ES and DUR, at their source: a vote or an acknowledgement may leave a node only when its disk holds what it
 * promises. Sending it earlier is wrong even if no crash follows that would expose it. A node that asks for
 * votes or leads has voted for itself; a leader may send entries before they are on its own disk. A destroyed
 * disk may have held promises that nobody knows of any more, so its node must stay silent for ever.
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
      // Appended in `term`, and replaced by a newer leader before it was written. By leader completeness no
      // majority had it, or the new leader would have it too, so the old leader cannot commit because of this
      // answer.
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
