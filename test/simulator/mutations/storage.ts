import type { Mutation } from "./mutation.ts";

const scan = "server/src/storage/log/log-scan.ts";
const segmentFile = "server/src/storage/log/segment-file.ts";

/**
 * Bugs in file handling. The simulator runs the real log but only a model of SQLite, so the storage tests
 * cover the SQLite code.
 */
export const storageMutations: readonly Mutation[] = [
  {
    name: "bad-checksum-taken-for-end-of-log",
    wrong: "whatever does not verify in the log is taken for its end",
    violates: ["DUR", "ES", "LC", "MONO"],
    nemesis: "bit-rot",
    theme: "everything",
    options: { faults: { bitRot: 1_000 }, workloads: ["registers"] },
    edits: [{ file: scan, find: "    this.#judge(found);\n", replace: "" }],
  },
  {
    name: "damaged-last-write-taken-for-torn",
    wrong:
      "the last write, which is damaged though all of it had reached the disk, is taken for one that was cut short",
    violates: ["DUR", "ES", "LC", "MONO"],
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
];
