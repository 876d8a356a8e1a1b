import type { Mutation } from "./mutation.ts";

const serverBinding = "server/src/api/native/history-binding.ts";
const clientBinding = "sdk/src/endpoints/history-binding.ts";

/** Server and client bugs in checking the history ID when a client resumes. */
export const historyMutations: readonly Mutation[] = [
  {
    name: "cache-stays-in-its-history",
    wrong: "a cache whose history has ended asks for the next one where only the last is known",
    violates: ["LIVE"],
    theme: "history",
    edits: [
      {
        file: "sdk/src/recipes/cache/subtree-feed.ts",
        find: "      source = client.latestSource;\n",
        replace: "",
      },
    ],
  },
  {
    name: "history-not-looked-at",
    wrong: "a node serves requests that go on from another history",
    violates: ["HISTORY", "LIVE"],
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
    theme: "history",
    edits: [
      {
        file: clientBinding,
        find: '    if (this.#id === "" || this.#id === wanted) return wanted;',
        replace: "    if (wanted.length > 0) return this.#id;",
      },
    ],
  },
];
