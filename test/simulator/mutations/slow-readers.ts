import type { Mutation } from "./mutation.js";

const watch = "server/src/node/watches/watch.ts";
const watchHub = "server/src/node/watches/watch-hub.ts";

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
        replace: "for (const watch of [...this.#live.all(), ...this.#lagging]) watch.progress(",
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
        find: "this.#batch = restOfRevision(batch, start);",
        replace: "this.#batch = restOfRevision(batch, start).slice(0, 0);",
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
        file: watchHub,
        find: "watch.seenTo(last.revision);\n          return false;",
        replace: "watch.seenTo(last.revision);\n          return true;",
      },
    ],
  },
  {
    name: "part-of-revision-taken-for-all",
    wrong: "a watch that catches up is sent what it has of a revision, and goes on with the next one",
    violates: ["WATCH"],
    caughtBy: "unit tests",
    tests: ["server/src/node/watches/catching-up.test.ts"],
    edits: [{ file: watchHub, find: "        watch.within = last;\n", replace: "" }],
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
        find: "if (this.#lagging.size > 0) this.#scheduleCatchUp();",
        replace: "",
      },
    ],
  },
];
