import type { Mutation } from "./mutation.ts";

const following = "server/src/raft/following.ts";
const log = "server/src/raft/log.ts";
const readIndex = "server/src/raft/read-index.ts";
const replication = "server/src/raft/replication.ts";

/** Bugs in log replication and commitment. */
export const replicationMutations: readonly Mutation[] = [
  {
    name: "figure-8",
    wrong: "an entry of an older term is committed by counting its copies",
    violates: ["LC", "SMS", "DUR"],
    theme: "elections",
    edits: [
      {
        file: replication,
        find: "if (index <= before || raft.log.term(index) !== raft.term) return false;",
        replace: "if (index <= before) return false;",
      },
    ],
  },
  {
    name: "commit-scan-stops-at-old-term",
    wrong: "the search for what can be committed ends at the first entry of an older term",
    violates: ["LIVE"],
    edits: [
      {
        file: replication,
        find: "if (index <= before || raft.log.term(index) !== raft.term) return false;",
        replace: "if (index <= before || raft.log.term(before + 1) !== raft.term) return false;",
      },
    ],
  },
  {
    name: "leader-counts-itself-before-fsync",
    wrong: "the leader counts its own copy of an entry before it is on disk",
    violates: ["DUR", "LC"],
    edits: [
      {
        file: replication,
        find: "majorityReached(raft, raft.log.persisted, matchIndexOf)",
        replace: "majorityReached(raft, raft.log.lastIndex, matchIndexOf)",
      },
    ],
  },
  {
    name: "short-append-truncates",
    wrong: "a stale or short AppendEntries cuts off what the log holds beyond it",
    violates: ["DUR", "LC"],
    theme: "elections",
    edits: [
      {
        file: log,
        find: "    return previousIndex + entries.length;\n  }\n\n  #truncateFrom",
        replace: `    const end = previousIndex + entries.length;
    if (end < this.lastIndex && end >= this.committed && entries.length > 0) this.#truncateFrom(end + 1);
    return end;
  }

  #truncateFrom`,
      },
    ],
  },
  {
    name: "previous-term-not-checked",
    wrong: "a follower accepts entries after any entry at the right index",
    violates: ["LM", "LC", "SMS", "DUR"],
    edits: [
      {
        file: following,
        find: "if (log.term(append.previousIndex) !== append.previousTerm) {",
        replace: "if (log.term(append.previousIndex) === undefined) {",
      },
    ],
  },
  {
    name: "follower-commit-unbounded",
    wrong: "a follower commits up to the leader's index before it knows that its entries up to there match",
    violates: ["SMS", "LC", "DUR"],
    theme: "elections",
    edits: [
      {
        file: following,
        find: "  log.commitTo(Math.min(append.commitIndex, lastCovered));",
        replace: "  log.commitTo(Math.min(append.commitIndex, log.lastIndex));",
      },
      // This edit only makes the leader back up further after a rejection, which is legal. It is needed
      // because the bug shows only with an AppendEntries that ends before the logs diverge.
      {
        file: replication,
        find: "progress.rejected(result.index, agreement.index + 1)",
        replace: "progress.rejected(result.index, Math.max(progress.matchIndex + 1, agreement.index - 1))",
      },
    ],
  },
  {
    name: "heartbeat-commit-unbounded",
    wrong: "a heartbeat tells a commit index past what the follower is known to hold",
    violates: ["SMS", "LC", "DUR"],
    edits: [
      {
        file: "server/src/raft/core.ts",
        find: "commitIndex: Math.min(progress.matchIndex, this.log.committed),",
        replace: "commitIndex: this.log.committed,",
      },
    ],
  },
  {
    name: "commit-index-regresses",
    wrong: "the commit index follows whatever the last message says",
    violates: ["MONO"],
    edits: [
      {
        file: log,
        find: "if (index <= this.committed) return false;",
        replace: "if (index === this.committed) return false;",
      },
    ],
  },
  {
    name: "match-index-is-last-index",
    wrong: "the leader takes a follower to hold its whole log, whatever the acknowledged request held",
    violates: ["DUR", "LC", "SMS"],
    edits: [
      {
        file: replication,
        find: "const advanced = progress.accepted(result.index);",
        replace: "const advanced = progress.accepted(raft.log.lastIndex);",
      },
    ],
  },
  {
    name: "snapshot-regresses",
    wrong:
      "a snapshot older than what is committed is installed all the same, and what comes after it is dropped",
    violates: ["MONO", "DUR"],
    theme: "snapshots",
    edits: [
      {
        file: following,
        find: 'if (raft.role === "leader" || position.index <= log.committed) return;',
        replace: 'if (raft.role === "leader") return;',
      },
      {
        file: following,
        find: "if (log.term(position.index) === position.term) {",
        replace: "if (position.index < 0) {",
      },
      {
        file: log,
        find: '    invariant(position.index > this.committed, "a snapshot would move the commit index back");\n',
        replace: "",
      },
      {
        file: "server/src/node/snapshots/snapshot-receiver.ts",
        find: "if (announced.lastIndex <= target.committedIndex()) {",
        replace: "if (announced.lastIndex < 0) {",
      },
    ],
  },
  {
    name: "read-index-without-quorum",
    wrong: "a leader serves reads without asking whether it still leads",
    violates: ["READ", "LIN"],
    edits: [
      {
        file: readIndex,
        find: "const confirmed = majorityReached(raft, raft.reads.newestRound, readRoundOf);",
        replace: "const confirmed = raft.reads.newestRound;",
      },
    ],
  },
  {
    name: "read-before-term-commit",
    wrong: "a new leader serves reads at its commit index before it has committed an entry of its own term",
    violates: ["READ", "LIN"],
    edits: [
      {
        file: readIndex,
        find: "if (raft.log.committed < raft.termStartIndex) raft.reads.defer",
        replace: "if (raft.log.committed < 0) raft.reads.defer",
      },
    ],
  },
  {
    name: "lease-read-without-margin",
    wrong: "a leader serves reads for as long as it believes that no other can have been elected",
    violates: ["READ", "LIN"],
    edits: [
      {
        file: readIndex,
        find: 'import { majorityReached } from "./quorum.ts";',
        replace: 'import { isQuorumActive, majorityReached } from "./quorum.ts";',
      },
      {
        file: readIndex,
        find: "if (confirmsItself(raft, from))",
        replace: "if (isQuorumActive(raft))",
      },
    ],
  },
  {
    name: "lease-read-on-wall-clock",
    wrong: "a leader serves reads for as long as its wall clock says that no other can have been elected",
    violates: ["READ", "LIN"],
    edits: [
      {
        file: replication,
        find: "  // An up-to-date follower",
        replace: "  progress.heardAtMs = Date.now();\n  // An up-to-date follower",
      },
      {
        file: readIndex,
        find: "if (confirmsItself(raft, from))",
        replace:
          "if (Date.now() - majorityReached(raft, Date.now(), ({ heardAtMs = 0 }) => heardAtMs) < 400)",
      },
    ],
  },
  {
    name: "committed-bytes-still-count",
    wrong:
      "of what a commit covers, entries in memory still count as uncommitted when others are in the storage only",
    violates: ["ASSERT", "LIVE"],
    edits: [
      {
        file: replication,
        find: "  raft.uncommittedBytes -= raft.log.bytes(before + 1, index);",
        replace:
          "  for (const { data } of raft.log.entries(before + 1, index, Number.POSITIVE_INFINITY)) raft.uncommittedBytes -= data.length;",
      },
    ],
  },
  {
    name: "deposed-leader-answers-reads",
    wrong: "reads that wait when a leadership ends are answered as if it had been confirmed",
    violates: ["READ", "LIN"],
    edits: [
      {
        file: "server/src/raft/core.ts",
        find: "for (const read of this.reads.abandon()) this.rejectRead(read.from, read.context);",
        replace:
          "for (const read of this.reads.abandon()) this.grantRead(read.from, read.context, this.log.committed);",
      },
    ],
  },
];
