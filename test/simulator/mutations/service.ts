import type { Edit, Mutation } from "./mutation.ts";

const raft = "server/src/raft/raft.ts";
const replication = "server/src/raft/replication.ts";

/** Counts an append as a heartbeat, so that none is sent under load. This edit alone only saves messages. */
const appendsForHeartbeats: readonly Edit[] = [
  {
    file: raft,
    find: "      broadcastAppend(core);\n",
    replace: "      broadcastAppend(core);\n      core.postponeHeartbeat();\n",
  },
  {
    file: "server/src/raft/core.ts",
    find: "  heartbeatDue(): boolean {",
    replace:
      "  postponeHeartbeat(): void {\n    this.ticksSinceHeartbeat = 0;\n  }\n\n  heartbeatDue(): boolean {",
  },
];

/** Bugs that leave requests unserved, or clients unnotified, although the nodes involved are healthy. */
export const serviceMutations: readonly Mutation[] = [
  {
    name: "appends-reset-no-election-timer",
    wrong: "appends take the place of heartbeats, and followers wait for heartbeats all the same",
    violates: ["CALM", "DECISION"],
    theme: "load",
    edits: [
      ...appendsForHeartbeats,
      {
        file: "server/src/raft/step.ts",
        find: "    core.ticksSinceElection = 0;\n  }\n  switch (message.kind) {",
        replace:
          '    if (message.kind !== "appendEntries") core.ticksSinceElection = 0;\n  }\n  switch (message.kind) {',
      },
    ],
  },
  {
    name: "append-answers-are-no-contact",
    wrong:
      "appends take the place of heartbeats, and a leader hears of its followers only by answers to heartbeats",
    violates: ["CALM"],
    theme: "load",
    edits: [
      ...appendsForHeartbeats,
      {
        file: replication,
        find: "  progress.lastContactTick = raft.ticks;\n  if (result.rejected) {",
        replace: "  if (result.rejected) {",
      },
    ],
  },
  {
    name: "reads-ride-on-heartbeats",
    wrong: "appends take the place of heartbeats, and reads wait for the next heartbeat",
    violates: ["CALM"],
    theme: "load",
    edits: [
      ...appendsForHeartbeats,
      {
        file: "server/src/raft/read-index.ts",
        find: "  raft.reads.open(from, context, raft.log.committed);\n  raft.readRoundWaiting = true;",
        replace: "  raft.reads.open(from, context, raft.log.committed);",
      },
    ],
  },
  {
    name: "isolated-node-keeps-its-watches",
    wrong: "a node without a quorum keeps its watches, which are silent",
    violates: ["PROGRESS"],
    theme: "minorities",
    edits: [
      {
        file: "server/src/node/watches/leaderless-watches.ts",
        find: "if (isCutOff && watches.count > 0)",
        replace: "if (isCutOff && watches.count < 0)",
      },
    ],
  },
  {
    name: "isolated-leader-stays",
    wrong: "a leader that hears from no majority goes on leading",
    violates: ["PROGRESS"],
    theme: "minorities",
    edits: [
      {
        file: "server/src/raft/quorum.ts",
        find: "  return count >= raft.membership.quorum;",
        replace: "  return count >= 0;",
      },
    ],
  },
  {
    name: "unserved-watch-waits-for-ever",
    wrong: "a watch that no node serves does not end, however long it was to bear that",
    violates: ["PROGRESS"],
    theme: "minorities",
    edits: [
      {
        file: "sdk/src/watch/watcher.ts",
        find: "const requestedMs = this.#options.unservedTimeoutMs ?? bounds.watchUnservedMs;",
        replace: "const requestedMs = Number.POSITIVE_INFINITY;",
      },
    ],
  },
  {
    name: "session-stays-without-a-quorum",
    wrong: "a session stays with a node that refuses everything for lack of a quorum",
    violates: ["PROGRESS"],
    theme: "minorities",
    edits: [
      {
        file: "sdk/src/session/session-connection.ts",
        find: "stream.health.isFailing || isRenewalOverdue || mustLeave",
        replace: "mustLeave",
      },
      {
        file: "sdk/src/session/session-connection.ts",
        find: 'if (stream.isStalled) return "stalled";',
        replace: "",
      },
    ],
  },
];
