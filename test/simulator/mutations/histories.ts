import type { Mutation } from "./mutation.js";

const serverBinding = "server/src/api/native/history-binding.ts";
const clientBinding = "sdk/src/endpoints/history-binding.ts";

/** Server and client bugs in checking the history ID when a client resumes. */
export const historyMutations: readonly Mutation[] = [
  {
    name: "lagging-node-tells-of-lost-revisions",
    wrong: "a node that lags takes what its clients saw elsewhere for lost",
    violates: ["CODE"],
    caughtBy: "unit tests",
    tests: ["server/src/api/native/streams.slow.test.ts"],
    edits: [
      {
        file: "server/src/operations/sessions/session-opening.ts",
        find: "    node.read((failure) => {\n",
        replace: "    const lost = this.#problemOfRevisions();\n    node.read((failure) => {\n",
      },
      {
        file: "server/src/operations/sessions/session-opening.ts",
        find: "      const lost = failure === undefined ? this.#problemOfRevisions() : undefined;\n",
        replace: "",
      },
    ],
  },
  {
    name: "cache-stays-in-its-history",
    wrong: "a cache whose history has ended asks for the next one where only the last is known",
    violates: ["LIVE"],
    caughtBy: "simulator",
    theme: "history",
    edits: [
      {
        file: "sdk/src/recipes/cache/subtree-feed.ts",
        find: "      source = client.latest;\n",
        replace: "",
      },
    ],
  },
  {
    name: "history-not-looked-at",
    wrong: "a node serves requests that go on from another history",
    violates: ["HISTORY", "LIVE"],
    caughtBy: "simulator",
    theme: "history",
    edits: [
      {
        file: serverBinding,
        find: 'if (expected === "" || expected === historyId) return undefined;',
        replace: "if (expected.length >= 0) return undefined;",
      },
    ],
  },
  {
    name: "history-not-named",
    wrong: "a client names no history in what it asks",
    violates: ["HISTORY", "LIVE"],
    caughtBy: "simulator",
    theme: "history",
    edits: [
      {
        file: clientBinding,
        find: "    if (wanted === undefined) return this.#id;",
        replace: '    if (wanted === undefined) return "";',
      },
    ],
  },
  {
    name: "session-names-no-history",
    wrong: "a session is resumed under its id in whatever history, and told that it expired",
    violates: ["HISTORY"],
    caughtBy: "simulator",
    theme: "history",
    edits: [
      {
        file: "sdk/src/session/session-identity.ts",
        find: "return { sessionId: id, ttlMs: this.#ttlMs, historyId: this.#history.id, seenRevision, secret, client };",
        replace: 'return { sessionId: id, ttlMs: this.#ttlMs, historyId: "", seenRevision, secret, client };',
      },
    ],
  },
  {
    name: "watch-names-no-history",
    wrong: "a watch is resumed in whatever history, and takes what it is told",
    violates: ["HISTORY", "LIVE"],
    caughtBy: "simulator",
    theme: "history",
    edits: [
      {
        file: "sdk/src/watch/watch-connection.ts",
        find: "watcher.create(watchId, this.#parts.connections.pool.history.named(watcher.wanted))",
        replace: 'watcher.create(watchId, "")',
      },
      {
        file: "sdk/src/watch/watch-connection.ts",
        find: "history.mismatch(\n        historyId,",
        replace: 'history.mismatch("",',
      },
    ],
  },
  {
    name: "keepalive-names-no-history",
    wrong: "a keepalive goes to nodes of whatever history, and what they say of its lease is believed",
    violates: ["HISTORY"],
    caughtBy: "simulator",
    theme: "history",
    edits: [
      {
        file: "sdk/src/lease/keep-alive-calls.ts",
        find: "mutation: false,",
        replace: "mutation: false, unbound: true,",
      },
    ],
  },
  {
    name: "bookmark-taken-for-ones-own",
    wrong: "the history that a bookmark is of is forgotten",
    violates: ["HISTORY", "LIVE"],
    caughtBy: "simulator",
    theme: "history",
    edits: [
      {
        file: clientBinding,
        find: '    if (this.#id === "" || this.#id === wanted) return wanted;',
        replace: "    if (wanted.length > 0) return this.#id;",
      },
    ],
  },
  {
    name: "history-lost-at-restart",
    wrong: "a node that restarts knows its history no more",
    violates: ["HASH", "HISTORY", "ASSERT"],
    caughtBy: "unit tests",
    tests: ["server/src/state-machine/history-id.test.ts"],
    edits: [
      {
        file: "server/src/state-machine/state-machine.ts",
        find: "if (image.historyId !== undefined) this.#historyId.restore(image.historyId);",
        replace: "",
      },
    ],
  },
  {
    name: "history-renewed",
    wrong: "the id of a history is replaced by another that was proposed at the same time",
    violates: ["HASH"],
    caughtBy: "unit tests",
    tests: ["server/src/state-machine/history-id.test.ts"],
    edits: [
      {
        file: "server/src/state-machine/history-id.ts",
        find: '    if (this.#id !== "") return;\n',
        replace: "",
      },
    ],
  },
  {
    name: "raised-over-a-readable-past",
    wrong: "a store that was raised for a backup still answers to the revisions of before",
    violates: ["HISTORY"],
    caughtBy: "unit tests",
    tests: ["server/src/state-machine/raise.test.ts"],
    edits: [
      {
        file: "server/src/state-machine/keys/mvcc.ts",
        find: "    this.#revision = revision;\n    yield* this.compacting(revision, budget);\n",
        replace: "    this.#revision = revision;\n",
      },
    ],
  },
  {
    name: "import-leaves-history-readable",
    wrong: "a watch from just before an import continues without the imported changes",
    violates: ["HISTORY"],
    caughtBy: "unit tests",
    tests: ["server/src/state-machine/import.test.ts"],
    edits: [
      {
        file: "server/src/state-machine/import.ts",
        find: "  yield* mvcc.raising(revision + 1, budget);\n",
        replace: "  yield* mvcc.compacting(revision, budget);\n",
      },
    ],
  },
  {
    name: "import-lowers-revisions",
    wrong: "an import replaces a key with an older version, so its fencing token falls",
    violates: ["HISTORY"],
    caughtBy: "unit tests",
    tests: ["server/src/state-machine/import.test.ts"],
    edits: [
      {
        file: "server/src/state-machine/import.ts",
        find: "  if (current === undefined) return undefined;\n",
        replace: "  if (current === undefined || entry !== undefined) return undefined;\n",
      },
    ],
  },
  {
    name: "import-without-credentials",
    wrong: "an import without a user counts as a command of the cluster itself",
    violates: ["HISTORY"],
    caughtBy: "unit tests",
    tests: ["server/src/state-machine/import.test.ts"],
    edits: [{ file: "server/src/state-machine/auth/auth.ts", find: ', "import"', replace: "" }],
  },
  {
    name: "raise-ends-watches",
    wrong: "a watch that lacks nothing is told that it does, since the store was raised",
    violates: ["WATCH"],
    caughtBy: "unit tests",
    tests: ["server/src/node/watches/watch-hub.test.ts"],
    edits: [
      {
        file: "server/src/node/watches/watch-hub.ts",
        find: "    this.#offeredRevision = this.#history.revision;\n    if (changes.length === 0 || this.#live.isEmpty) return;",
        replace:
          "    if (changes.length === 0) return;\n    this.#offeredRevision = this.#history.revision;\n    if (this.#live.isEmpty) return;",
      },
    ],
  },
  {
    name: "backup-loses-its-history",
    wrong: "the history that a backup reads is forgotten for its age",
    violates: ["DUR"],
    caughtBy: "unit tests",
    tests: ["server/src/node/maintenance/history-compaction.test.ts"],
    edits: [
      {
        file: "server/src/node/maintenance/history-compaction.ts",
        find: "      this.#readUpTo(old, nowMs, state),\n",
        replace: "",
      },
    ],
  },
  {
    name: "read-history-dies-with-its-leader",
    wrong: "a new leader forgets what was being read at the last one",
    violates: ["DUR"],
    caughtBy: "unit tests",
    tests: ["server/src/node/maintenance/held-history.test.ts"],
    edits: [
      {
        file: "server/src/node/maintenance/held-history.ts",
        find: "if (revision === 0) this.#reports",
        replace: 'if (revision === 0 || reporter === "leader") this.#reports',
      },
    ],
  },
  {
    name: "recovered-tokens-come-twice",
    wrong:
      "a cluster made of a survivor goes on at its revision, though the lost members gave higher fencing tokens",
    violates: ["ASSERT"],
    // The simulator never recovers a cluster from a surviving node.
    caughtBy: "unit tests",
    tests: ["server/src/repair/recovery.slow.test.ts"],
    edits: [
      {
        file: "server/src/repair/new-cluster.ts",
        find: "revision: machine.revision + RAISED_BY",
        replace: "revision: machine.revision",
      },
    ],
  },
];
