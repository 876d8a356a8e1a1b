import type { Edit, Mutation } from "./mutation.js";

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
    name: "heartbeats-wait-behind-entries",
    wrong: "heartbeats, votes and reads share a connection with large entries",
    violates: ["CALM"],
    caughtBy: "unit tests",
    tests: ["server/src/transport/peer-link.slow.test.ts"],
    edits: [
      {
        file: "server/src/transport/peer-link.ts",
        find: "      this.#urgent = open(lost, byGrpc);\n",
        replace: "",
      },
    ],
  },
  {
    name: "heartbeats-always-with-entries",
    wrong: "under load every heartbeat travels with entries, and waits wherever they do",
    violates: ["CALM"],
    caughtBy: "unit tests",
    tests: ["server/src/transport/urgent-messages.test.ts"],
    edits: [
      {
        file: "server/src/transport/urgent-messages.ts",
        find: "if (urgent.some(isOfHeartbeat))",
        replace: "if (messages.some(isOfHeartbeat))",
      },
    ],
  },
  {
    name: "large-proposal-kept-out",
    wrong: "a proposal is refused if it would pass the limit, so that small ones keep a large one out",
    violates: ["CALM"],
    caughtBy: "unit tests",
    tests: ["server/src/raft/raft.test.ts"],
    edits: [
      {
        file: raft,
        find: "!anyway && core.isOverloaded)",
        replace:
          "!anyway && core.uncommittedBytes > 0 && core.uncommittedBytes + data.length > core.config.uncommittedBytesMax)",
      },
    ],
  },
  {
    name: "commit-kept-from-waiting-follower",
    wrong: "a follower that waits to answer its client is told of the commit late",
    violates: ["ASSERT"],
    caughtBy: "unit tests",
    tests: ["server/src/node/commit-notices.test.ts"],
    edits: [
      {
        file: "server/src/node/commit-notices.ts",
        find: "nowMs - forwardedMs < WAITING_MS || ",
        replace: "",
      },
    ],
  },
  {
    name: "silent-frames-never-given-up",
    wrong: "a connection in frames stays in use although nothing comes back on it",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/ports/peer-connections.slow.test.ts"],
    edits: [
      { file: "server/src/transport/frames/framed-call.ts", find: "    else this.cancel();\n", replace: "" },
    ],
  },
  {
    name: "appends-reset-no-election-timer",
    wrong: "appends take the place of heartbeats, and followers wait for heartbeats all the same",
    violates: ["CALM", "DECISION"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
  {
    name: "frames-overtake-backlog",
    wrong: "entries switch to frames while earlier ones wait on the main stream, so both are sent twice",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/transport/peer-link.slow.test.ts"],
    edits: [
      {
        file: "server/src/transport/peer-link.ts",
        find: "this.#queue?.isBacklogged ? undefined : this.#framed",
        replace: "this.#framed",
      },
    ],
  },
  {
    name: "snapshot-timeout-ignores-progress",
    wrong: "a snapshot's timeout is not restarted when a piece is acknowledged",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/snapshots/snapshot-sender.slow.test.ts"],
    edits: [
      {
        file: "server/src/transport/snapshot-call.ts",
        find: "    this.#responses.push(response);\n    this.#restartTimer();",
        replace: "    this.#responses.push(response);",
      },
    ],
  },
];
