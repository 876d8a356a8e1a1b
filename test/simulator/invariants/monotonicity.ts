import type { HardState } from "../../../server/src/raft/index.ts";
import type { NodeView } from "../observation.ts";
import type { DurableDisk } from "./durable-disk.ts";
import type { NodeTrack } from "./node-track.ts";
import { violated } from "./violation.ts";

// MONO: between restarts, a node's term, commit index and applied index never decrease, and its vote in a
// term never changes. The term and vote on disk obey the same rules across restarts. No node stays in an
// obsolete term.

/** Compares `node` with `track`, the previous state of the same process. */
export function checkStep(track: NodeTrack, node: NodeView): void {
  if (node.term < track.term) regressed(node.id, "term", track.term, node.term);
  if (node.commitIndex < track.commitIndex) {
    regressed(node.id, "commit index", track.commitIndex, node.commitIndex);
  }
  if (node.appliedIndex < track.appliedIndex) {
    regressed(node.id, "applied index", track.appliedIndex, node.appliedIndex);
  }
  if (node.term === track.term) checkVote(node.id, node.term, track.vote, node.vote);
}

/** Checks that a node's term is at least that of a message it has received (Raft paper, section 5.1). */
export function checkTermReceived({ id, role, term }: NodeView, told: number): void {
  if (term >= told) return;
  violated("MONO", `node ${id}, ${role} of term ${term}, was told of term ${told}, and stays in its own`, {
    node: id,
    role,
    term,
    told,
  });
}

/** Checks a starting node against its disk. */
export function checkBoot(node: NodeView, disk: DurableDisk): void {
  if (node.term < disk.term) regressed(node.id, "term on disk", disk.term, node.term);
  if (node.term === disk.term) checkVote(node.id, node.term, disk.vote, node.vote);
  if (node.appliedIndex < disk.stateIndex) {
    regressed(node.id, "applied index on disk", disk.stateIndex, node.appliedIndex);
  }
}

/**
 * A restarted node's log and state match its disk exactly. The exception is a sole voter, which has already
 * elected itself and appended the first entry of its term.
 */
export function checkLoaded(node: NodeView, disk: DurableDisk): void {
  const found = {
    term: node.term,
    vote: node.vote,
    lastIndex: node.lastIndex,
    appliedIndex: node.appliedIndex,
  };
  const { term, vote, lastIndex, stateIndex } = disk;
  const stored =
    node.role === "leader" && node.configuration().voters.every((id) => id === node.id)
      ? { term: term + 1, vote: node.id, lastIndex: lastIndex + 1, appliedIndex: stateIndex }
      : { term, vote, lastIndex, appliedIndex: stateIndex };
  for (let index = Math.max(disk.start.index, node.firstIndex); index <= lastIndex; index += 1) {
    if (node.termAt(index) === disk.termAt(index)) continue;
    different(node.id, `entry ${index}`, disk.termAt(index), node.termAt(index));
  }
  for (const what of ["term", "vote", "lastIndex", "appliedIndex"] as const) {
    if (found[what] !== stored[what]) different(node.id, what, stored[what], found[what]);
  }
}

function different(node: number, what: string, stored: number | undefined, found: number | undefined): never {
  violated("DUR", `node ${node} starts with another ${what} than its disk holds: ${found}, not ${stored}`, {
    node,
    what,
    stored,
    found,
  });
}

/** Checks a term and vote before they are written to disk. */
export function checkHardState(disk: DurableDisk, { term, vote }: HardState): void {
  if (term < disk.term) regressed(disk.nodeId, "term on disk", disk.term, term);
  if (term === disk.term) checkVote(disk.nodeId, term, disk.vote, vote);
}

/** Checks the applied index of a state before it is written to disk. */
export function checkStateIndex(disk: DurableDisk, appliedIndex: number): void {
  if (appliedIndex < disk.stateIndex) {
    regressed(disk.nodeId, "applied index on disk", disk.stateIndex, appliedIndex);
  }
}

/** Checks that `index` is the next entry that the node should apply. */
export function checkApplied(track: NodeTrack, index: number): void {
  if (index === track.machineIndex + 1) return;
  violated("MONO", `node ${track.id} applies entry ${index} after entry ${track.machineIndex}`, {
    node: track.id,
    index,
    appliedIndex: track.machineIndex,
  });
}

/** Checks that installing a snapshot does not roll the node's state back. */
export function checkInstall(track: NodeTrack, index: number): void {
  if (index < track.machineIndex) {
    regressed(track.id, "applied index, by a snapshot,", track.machineIndex, index);
  }
}

/** At the end, a healthy node must have applied everything that it had applied before any restart. */
export function checkReached(track: NodeTrack): void {
  if (track.machineIndex < track.machineIndexMax) {
    regressed(track.id, "applied index, at the end,", track.machineIndexMax, track.machineIndex);
  }
}

function checkVote(node: number, term: number, before: number, after: number): void {
  if (before === 0 || before === after) return;
  violated("MONO", `node ${node} voted for ${before} in term ${term}, and then for ${after}`, {
    node,
    term,
    votes: [before, after],
  });
}

function regressed(node: number, what: string, before: number, after: number): never {
  violated("MONO", `node ${node}: its ${what} went from ${before} to ${after}`, { node, before, after });
}
