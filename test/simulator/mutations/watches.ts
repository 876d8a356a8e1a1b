import type { Mutation } from "./mutation.ts";

const watch = "server/src/node/watches/watch.ts";
const historyScan = "server/src/node/watches/history-scan.ts";
const watcher = "sdk/src/watch/watcher.ts";
const relistingWatch = "sdk/src/watch/relisting-watch.ts";

const client = "sdk/src/client/client-parts.ts";

/** Server and client bugs in watches, and other client bugs. */
export const watchMutations: readonly Mutation[] = [
  {
    name: "plain-client-learns-no-members",
    wrong: "a client without a session never asks who the members are",
    violates: ["LIVE"],
    edits: [
      {
        file: client,
        find: "if (!hasSession) this.cluster.served(endpoint);",
        replace: 'if (this.#sessions?.current.state === "suspended") this.cluster.served(endpoint);',
      },
    ],
  },
  {
    name: "listed-members-not-learned",
    wrong: "what a list of the members says is not used by the client that asked for it",
    violates: ["LIVE"],
    edits: [
      {
        file: "sdk/src/cluster/cluster-client.ts",
        find: "    this.#pool.learnMembers(listed.map(",
        replace: "    new Set(listed.map(",
      },
    ],
  },
  {
    name: "event-lost-at-compaction",
    wrong: "compaction forgets the deletes of the first revision that can still be watched",
    violates: ["WATCH", "LIVE"],
    theme: "watchers",
    edits: [
      {
        file: "server/src/state-machine/keys/mvcc.ts",
        find: "this.#superseded.takeBelow(revision);",
        replace: "this.#superseded.takeBelow(revision + 1);",
      },
    ],
  },
  {
    name: "compacted-start-served",
    wrong: "a watch from a revision of which history has forgotten a part gets what is left of it",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: "server/src/operations/watches/watch-start.ts",
        find: "if (start !== 0 && start < compacted) {",
        replace: "if (start < 0 && start < compacted) {",
      },
      {
        file: "server/src/node/watches/catch-up.ts",
        find: "if (watch.nextRevision < this.#history.compactedRevision)",
        replace: "if (watch.nextRevision < 0)",
      },
      {
        file: historyScan,
        find: "if (watch.nextRevision < compactedRevision) this.#exits.interrupted(watch);",
        replace: "watch.seenTo(0);",
      },
    ],
  },
  {
    name: "slow-watcher-loses-events",
    wrong: "a watch that falls behind is taken back where the state stands, not where it was",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: historyScan,
        find: "        this.#offerSlice();",
        replace: "        this.#moveTo(this.#history.revision + 1);",
      },
    ],
  },
  {
    name: "watch-resumes-at-last-revision",
    wrong: "a watch that is resumed elsewhere asks for the revision it had last instead of the next",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: watcher,
        find: 'int64("fromRevision", position + 1)',
        replace: 'int64("fromRevision", Math.max(1, position))',
      },
      {
        file: watcher,
        find: "if (wire === undefined || Number(wire.modRevision) <= position) continue;",
        replace: "if (wire === undefined) continue;",
      },
    ],
  },
  {
    name: "transaction-split-over-deliveries",
    wrong: "the changes of one transaction are delivered one by one, as if each were a revision",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: watch,
        find: "if ((isFull || isLate) && end > start) return",
        replace: "if (end > start && change.revision === batch[end - 1]?.revision) return",
      },
      {
        file: watch,
        find: "this.#sink.events(part.changes, part.revision, part.more, remaining);",
        replace: "this.#sink.events(part.changes, part.revision, false, remaining);",
      },
    ],
  },
  {
    name: "relist-forgets-deletes",
    wrong: "a relist delivers what is there, and not that known keys are gone",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: relistingWatch,
        find: 'if (this.#wants("delete")) yield synthesized(',
        replace: 'if (this.#wants("delete") && revision < 0) yield synthesized(',
      },
    ],
  },
  {
    name: "relist-repeats-what-was-delivered",
    wrong: "a relist delivers everything that is there, changed or not",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: relistingWatch,
        find: "const isNew = modRevision > position && known.get(path) !== modRevision;",
        replace: "const isNew = modRevision > 0;",
      },
    ],
  },
  {
    name: "relist-leaves-a-gap",
    wrong: "after a relist a watch goes on from what is current then, not from what it was given",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: relistingWatch,
        find: "      this.#position = revision;\n      return;",
        replace:
          "      this.#position = (await this.#read({ revision: undefined })).revision;\n      return;",
      },
    ],
  },
  {
    name: "relist-where-history-is-whole",
    wrong: "a watch from the oldest revision of history is given a difference instead of its changes",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: relistingWatch,
        find: "if (at !== position || error.revision > position + 1) return false;",
        replace: "if (at === position) return false;",
      },
    ],
  },
  {
    name: "bookmark-runs-ahead",
    wrong: "the bookmark of a watch is what it has received, not what was taken from it",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: watcher,
        find: "    if (next === undefined) return this.#position;\n",
        replace: "    if (next === undefined || this.#position !== undefined) return this.#position;\n",
      },
    ],
  },
  {
    name: "mark-runs-ahead",
    wrong: "an application is told of one revision more than it was delivered",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: watcher,
        find: '{ kind: "progress", revision, initial:',
        replace: '{ kind: "progress", revision: revision + 1, initial:',
      },
    ],
  },
  {
    name: "server-marks-what-is-to-come",
    wrong: "a server marks the revision after the last that it delivered",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: watch,
        find: "    this.#sink.progress(revision);",
        replace: "      this.#sink.progress(revision + 1);",
      },
    ],
  },
  {
    name: "filter-forgotten-at-resumption",
    wrong: "a watch that is resumed elsewhere asks for events of every kind",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: watcher,
        find: "exclude: excludedBy(this.#options.events),",
        replace: "exclude: this.started ? [] : excludedBy(this.#options.events),",
      },
    ],
  },
  {
    name: "filter-drops-a-transaction",
    wrong: "a change of a kind that is not wanted takes those before it along that are still to be delivered",
    violates: ["WATCH"],
    theme: "watchers",
    edits: [
      {
        file: watch,
        find: "    if (change.entry === undefined ? !this.spec.deletes : !this.spec.puts) return false;\n",
        replace:
          "    if (change.entry === undefined ? !this.spec.deletes : !this.spec.puts) {\n      this.#taken = [];\n      return false;\n    }\n",
      },
    ],
  },
];
