// Loaded into a server before its own program: records what each write to its log replaces until that write
// is synced, so that UnsyncedWrites can simulate a power loss. It records before the write: the server may be
// killed at any moment.
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { basename, join } from "node:path";
import { JOURNAL_FOLDER, type ReplacedBytes } from "./unsynced-writes.ts";

const folder = process.env[JOURNAL_FOLDER] ?? "";
const { openSync, closeSync, readSync, writeSync, fsyncSync, fdatasync, fdatasyncSync } = fs;

/** The journals of the open segments of the log, by descriptor. */
const journals = new Map<number, string>();

function recordReplaced(descriptor: number, at: number, length: number): void {
  const journal = journals.get(descriptor);
  if (journal === undefined) return;
  const bytes = Buffer.alloc(length);
  const read = readSync(descriptor, bytes, 0, length, at);
  const replaced: ReplacedBytes = { at, bytes: bytes.toString("base64", 0, read) };
  fs.appendFileSync(journal, `${JSON.stringify(replaced)}\n`);
}

/** Clears the journal: the new contents are on the disk. */
function forgetReplaced(descriptor: number): void {
  const journal = journals.get(descriptor);
  if (journal !== undefined) fs.writeFileSync(journal, "");
}

Object.assign(fs, {
  openSync(path: fs.PathLike, flags?: fs.OpenMode, mode?: fs.Mode): number {
    const descriptor = openSync(path, flags ?? "r", mode);
    // The server opens log segments for writing only with "r+". A segment that is still being created has no
    // ".log" suffix yet.
    const isSegment = flags === "r+" && String(path).endsWith(".log");
    if (isSegment) journals.set(descriptor, join(folder, basename(String(path))));
    return descriptor;
  },
  closeSync(descriptor: number): void {
    journals.delete(descriptor);
    closeSync(descriptor);
  },
  writeSync(descriptor: number, bytes: Buffer, offset: number, length: number, position: number): number {
    recordReplaced(descriptor, position, length);
    return writeSync(descriptor, bytes, offset, length, position);
  },
  fsyncSync(descriptor: number): void {
    fsyncSync(descriptor);
    forgetReplaced(descriptor);
  },
  fdatasyncSync(descriptor: number): void {
    fdatasyncSync(descriptor);
    forgetReplaced(descriptor);
  },
  /** A sync covers only the writes made before it began. The log runs one sync at a time. */
  fdatasync(descriptor: number, done: fs.NoParamCallback): void {
    const journal = journals.get(descriptor);
    const coveredBytes = journal === undefined ? 0 : fs.statSync(journal, { throwIfNoEntry: false })?.size;
    fdatasync(descriptor, (error) => {
      if (error === null && journal !== undefined && coveredBytes !== undefined) {
        fs.writeFileSync(journal, fs.readFileSync(journal).subarray(coveredBytes));
      }
      done(error);
    });
  },
});
syncBuiltinESMExports();
