import type { Mutation } from "./mutation.js";

const scan = "server/src/storage/log/log-scan.ts";
const segmentFile = "server/src/storage/log/segment-file.ts";
const segmentWriter = "server/src/storage/log/segment-writer.ts";
const sqlite = "server/src/storage/sqlite.ts";
const tests = ["server/src/storage"];

/**
 * Bugs in file handling. The simulator runs the real log but only a model of SQLite, so the storage tests
 * cover the SQLite code.
 */
export const storageMutations: readonly Mutation[] = [
  {
    name: "bad-checksum-taken-for-end-of-log",
    wrong: "whatever does not verify in the log is taken for its end",
    violates: ["DUR", "ES", "LC", "MONO"],
    caughtBy: "simulator",
    nemesis: "bit-rot",
    theme: "everything",
    options: { faults: { bitRot: 1_000 }, workloads: ["registers"] },
    edits: [{ file: scan, find: "    this.#judge(found);\n", replace: "" }],
  },
  {
    name: "log-keeps-what-was-replaced",
    wrong: "the entries after one that a new leader replaced are there again after a restart",
    violates: ["DUR"],
    caughtBy: "unit tests",
    tests: ["server/src/storage/log/log-commit.test.ts"],
    edits: [
      {
        file: "server/src/storage/log/entry-index.ts",
        find: "else if (index <= this.last) this.#truncate(index - 1);\n",
        replace:
          "else if (index <= this.last) {\n      const at = index - this.#base - 1;\n      [this.#terms[at], this.#segments[at]] = [term, place.segment];\n      [this.#offsets[at], this.#bytes[at]] = [place.offset, place.bytes];\n      return;\n    }\n",
      },
    ],
  },
  {
    name: "damaged-middle-taken-for-end-of-log",
    wrong: "a group that is gone from the middle of the log is taken for one that was never written",
    violates: ["DUR", "ES", "LC", "MONO"],
    caughtBy: "storage tests",
    nemesis: "bit-rot",
    tests: ["server/src/storage/log"],
    edits: [
      {
        file: scan,
        find: "    const later = this.#findLater();\n",
        replace: "    const later = this.#at < 0 ? this.#findLater() : undefined;\n",
      },
    ],
  },
  {
    name: "damaged-last-write-taken-for-torn",
    wrong:
      "the last write, which is damaged though all of it had reached the disk, is taken for one that was cut short",
    violates: ["DUR", "ES", "LC", "MONO"],
    caughtBy: "simulator",
    nemesis: "bit-rot",
    theme: "everything",
    options: { faults: { bitRot: 1_000 }, workloads: ["registers"] },
    edits: [
      {
        file: scan,
        find: 'if (found.kind === "broken" && !found.unwritten) {',
        replace: 'if (found.kind === "broken" && !found.unwritten && this.#at < 0) {',
      },
    ],
  },
  {
    name: "damaged-header-taken-for-torn",
    wrong: "a damaged header of the last write is taken for a place where nothing was written",
    violates: ["DUR", "ES", "LC", "MONO"],
    caughtBy: "simulator",
    nemesis: "bit-rot",
    theme: "everything",
    options: { faults: { bitRot: 1_000 }, workloads: ["registers"] },
    edits: [
      { file: scan, find: "found.bytes >= MARKED_BYTES / 2", replace: "found.bytes > 512 * MARKED_BYTES" },
    ],
  },
  {
    name: "log-not-synced",
    wrong: "a write of the log does not wait for the disk",
    violates: ["DUR", "ES", "LC", "MONO"],
    caughtBy: "simulator",
    edits: [
      {
        file: segmentFile,
        find: "start: (done) => fdatasync(this.#descriptor, done),",
        replace: "start: (done) => void setImmediate(() => done(null)),",
      },
    ],
  },
  {
    name: "fsync-error-retried",
    wrong: "a sync of the log that failed is tried again, and the write taken for durable when that succeeds",
    violates: ["DUR", "LC", "MONO"],
    caughtBy: "simulator",
    nemesis: "failing-disk,power-loss",
    theme: "everything",
    options: { faults: { diskError: 1_000, power: 2_000 }, workloads: ["registers"] },
    edits: [
      {
        file: segmentFile,
        find: "start: (done) => fdatasync(this.#descriptor, done),",
        replace:
          "start: (done) => fdatasync(this.#descriptor, (error) => (error ? fdatasync(this.#descriptor, done) : done(null))),",
      },
    ],
  },
  {
    name: "left-behind-writes-trusted",
    wrong: "what a killed process left in the log is acted upon before it is synced",
    violates: ["DUR", "ES", "LC", "MONO"],
    caughtBy: "storage tests",
    tests: ["test/simulator/disk/log-store.slow.test.ts"],
    edits: [{ file: segmentWriter, find: "    writeAgain(folder, file, lastGroup);\n", replace: "" }],
  },
  {
    name: "left-behind-state-trusted",
    wrong: "what a killed process left in the write-ahead log of the state is acted upon before it is synced",
    violates: ["DUR"],
    caughtBy: "storage tests",
    tests,
    edits: [{ file: sqlite, find: "    checkpoint(db, file);\n", replace: "" }],
  },
  {
    name: "state-not-synced",
    wrong: "a commit to the state does not wait for the disk",
    violates: ["DUR"],
    caughtBy: "storage tests",
    tests,
    edits: [
      { file: sqlite, find: 'db.pragma("synchronous = FULL");', replace: 'db.pragma("synchronous = OFF");' },
    ],
  },
  {
    name: "hole-in-log-accepted",
    wrong: "a log in which entries are missing is taken for a shorter one",
    violates: ["DUR"],
    caughtBy: "storage tests",
    tests: ["server/src/storage/log"],
    edits: [
      {
        file: "server/src/storage/log/entry-index.ts",
        find: "if (index > this.last + 1) {",
        replace: "if (index > this.last + 1_000) {",
      },
    ],
  },
  {
    name: "snapshot-installed-during-sync",
    wrong: "a snapshot resets the log while a sync of it is running",
    violates: ["DUR"],
    caughtBy: "unit tests",
    tests: ["server/src/node/node-storage.slow.test.ts"],
    edits: [
      {
        file: "server/src/node/node.ts",
        find: "return logQueue.isEmpty && ",
        replace: "return (logQueue.isEmpty || raft.term > 0) && ",
      },
    ],
  },
  {
    name: "vote-dropped-from-group",
    wrong: "a vote that follows a change of term in one group is sent but not stored",
    violates: ["ES"],
    caughtBy: "unit tests",
    tests: ["server/src/node/durability/log-queue.test.ts"],
    edits: [
      {
        file: "server/src/node/durability/log-queue.ts",
        find: "group.hardState = hardState ?? group.hardState;",
        replace: "group.hardState ??= hardState;",
      },
    ],
  },
  {
    name: "state-writer-never-syncs",
    wrong: "the log is cut although the state was not synced",
    violates: ["DUR"],
    caughtBy: "unit tests",
    tests: ["server/src/storage/state/threaded-state.slow.test.ts"],
    edits: [
      {
        file: "server/src/storage/state/state-tables.ts",
        find: "connect(file, { fileMustExist: true }).exec(SETTINGS)",
        replace: 'connect(file, { fileMustExist: true }).exec(SETTINGS).exec("PRAGMA synchronous = OFF")',
      },
    ],
  },
  {
    name: "rewritten-state-not-synced",
    wrong: "the rewritten state replaces the old one before it is durable",
    violates: ["DUR"],
    caughtBy: "unit tests",
    tests: ["server/src/storage/state/state-rebuild-syncs.test.ts"],
    edits: [
      {
        file: "server/src/storage/state/state-rebuild.ts",
        find: "fsyncSync(descriptor);",
        replace: "void fsyncSync;",
      },
    ],
  },
  {
    name: "missing-change-skipped",
    wrong: "a watch skips a change whose row is missing",
    violates: ["WATCH"],
    caughtBy: "unit tests",
    tests: ["server/src/node/state/stored-values.slow.test.ts"],
    edits: [
      {
        file: "server/src/node/state/state-keeper.ts",
        find: "return gap < 0 ?",
        replace: "return gap < limit ?",
      },
    ],
  },
  {
    name: "entries-outrun-storage",
    wrong: "the entries of a Ready are applied however much waits for the storage",
    violates: ["LIVE"],
    caughtBy: "unit tests",
    tests: ["server/src/node/node-storage.slow.test.ts"],
    edits: [{ file: "server/src/node/node.ts", find: "if (flusher.isBehind || ", replace: "if (" }],
  },
];
