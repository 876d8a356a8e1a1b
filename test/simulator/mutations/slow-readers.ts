import type { Mutation } from "./mutation.js";

const watch = "server/src/node/watches/watch.ts";
const watchHub = "server/src/node/watches/watch-hub.ts";
const historyScan = "server/src/node/watches/history-scan.ts";

/** Bugs in serving watches to slow readers. */
export const slowReaderMutations: readonly Mutation[] = [
  {
    name: "lagging-watch-marked",
    wrong: "a watch that lags is told that it has everything",
    violates: ["WATCH"],
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    caughtBy: "simulator",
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
    name: "part-of-revision-taken-for-all",
    wrong: "a watch that catches up is sent what it has of a revision, and goes on with the next one",
    violates: ["WATCH"],
    caughtBy: "unit tests",
    tests: ["server/src/node/watches/catching-up.slow.test.ts"],
    edits: [{ file: historyScan, find: "this.#within = last;", replace: "this.#next += 1;" }],
  },
  {
    name: "watch-joins-behind-scan",
    wrong: "a watch joins a scan of the history that has already passed its position",
    violates: ["WATCH"],
    caughtBy: "unit tests",
    tests: ["server/src/node/watches/history-scan.slow.test.ts"],
    edits: [{ file: historyScan, find: "watch.nextRevision < first", replace: "first < 0" }],
  },
  {
    name: "watch-joins-within-revision",
    wrong: "a watch joins a scan that has read a part of its first revision",
    violates: ["WATCH"],
    caughtBy: "unit tests",
    tests: ["server/src/node/watches/history-scan.slow.test.ts"],
    edits: [{ file: historyScan, find: "this.#within.revision + 1;", replace: "this.#within.revision;" }],
  },
  {
    name: "current-watch-joins-backlog",
    wrong: "a nearly current watch waits for the backlog of other watches",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/watches/history-scan.slow.test.ts"],
    edits: [{ file: "server/src/node/watches/catch-up.ts", find: "1 / 512, 1 / 64, 1 / 8, ", replace: "" }],
  },
  {
    name: "events-of-other-watch-shared",
    wrong: "two watches share the encoding of different events, because their last event is the same",
    violates: ["WATCH"],
    caughtBy: "unit tests",
    tests: ["server/src/api/grpc/shared-encodings.test.ts"],
    edits: [
      { file: "server/src/api/grpc/shared-encodings.ts", find: "members |= 1", replace: "members = 1" },
    ],
  },
  {
    name: "drained-client-not-heard",
    wrong: "nobody goes on with a watch when its client reads again",
    violates: ["WATCH"],
    caughtBy: "simulator",
    theme: "readers",
    edits: [
      {
        file: watchHub,
        find: "this.#lagging.resume();",
        replace: "",
      },
    ],
  },
];
