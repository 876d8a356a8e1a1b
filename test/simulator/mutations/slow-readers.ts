import type { Mutation } from "./mutation.ts";

const watch = "server/src/node/watches/watch.ts";
const watchHub = "server/src/node/watches/watch-hub.ts";
const historyScan = "server/src/node/watches/history-scan.ts";

/** Bugs in serving watches to slow readers. */
export const slowReaderMutations: readonly Mutation[] = [
  {
    name: "lagging-watch-marked",
    wrong: "a watch that lags is told that it has everything",
    violates: ["WATCH"],
    theme: "readers",
    edits: [
      {
        file: watchHub,
        find: "for (const watch of this.#live.all()) watch.progress(",
        replace: "for (const watch of [...this.#live.all(), ...this.#lagging.all()]) watch.progress(",
      },
      {
        file: watch,
        find: "if (!this.#takesMark(revision)) return;",
        replace: "if (!this.spec.progress || revision < this.#next - 1) return;",
      },
    ],
  },
  {
    name: "blocked-watch-stays-live",
    wrong: "a watch whose client could not take everything goes on with the next change",
    violates: ["WATCH"],
    theme: "readers",
    edits: [
      {
        file: watchHub,
        find: "if (!watch.flush()) this.#lag(watch);",
        replace: "watch.flush();",
      },
    ],
  },
  {
    name: "rest-of-delivery-dropped",
    wrong: "what a client could not take of a delivery counts as delivered",
    violates: ["WATCH"],
    theme: "readers",
    edits: [
      {
        file: watch,
        find: "      this.#next = first.revision;\n",
        replace: "      this.#next = Math.max(this.#next, this.#seenRevision + 1);\n",
      },
    ],
  },
  {
    name: "rest-of-revision-dropped",
    wrong: "of a revision that a client took in part it never gets the rest",
    violates: ["WATCH"],
    theme: "readers",
    edits: [
      {
        file: watch,
        find: "this.#batch = batch.slice(start, endOfRevision(batch, start));",
        replace: "this.#batch = [];",
      },
    ],
  },
  {
    name: "slice-taken-for-everything",
    wrong: "a watch that has caught up by one slice goes on with what is applied next",
    violates: ["WATCH"],
    theme: "readers",
    edits: [
      {
        file: historyScan,
        find: "this.#moveTo(last.revision + 1);",
        replace: "this.#moveTo(this.#history.revision + 1);",
      },
    ],
  },
  {
    name: "drained-client-not-heard",
    wrong: "nobody goes on with a watch when its client reads again",
    violates: ["WATCH"],
    theme: "readers",
    // Any watch that falls behind resumes the node's others too, so the stream must be blocked when the run ends.
    options: {
      nodes: 3,
      clients: 4,
      lossRate: 0,
      safetyMs: 4_000,
      thinkMs: 30,
      tempo: 3,
      faults: { slowReader: 300 },
      workloads: ["watches", "watches", "watches", "registers"],
      historyRevisionsKept: 1_000,
      historyKeptMs: 0,
      leadershipMs: 0,
      healAll: true,
      powerCycle: false,
    },
    edits: [
      {
        file: watchHub,
        find: "this.#lagging.resume();",
        replace: "",
      },
    ],
  },
];
