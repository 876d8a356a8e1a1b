import { mkdtempSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import type { HardState, LogEntry, LogPosition } from "../../raft/index.ts";
import type { LogRecord } from "./log-record.ts";
import { type Scanned, type Segments, scanLog } from "./log-scan.ts";
import { LogStore } from "./log-store.ts";

/** Segment size in tests, large enough for a few groups. */
export const SMALL_SEGMENT_BYTES = 3_072;

/** A temporary folder for logs, which is removed with its content. */
export class TemporaryFolder {
  readonly path = mkdtempSync(join(tmpdir(), "quorate-log-"));
  readonly #logs: LogStore[] = [];

  open(name = "log", segmentBytes = SMALL_SEGMENT_BYTES): LogStore {
    const log = new LogStore(join(this.path, name), { segmentBytes });
    this.#logs.push(log);
    return log;
  }

  /** Closes the folder's logs and removes the folder. */
  async [Symbol.asyncDispose](): Promise<void> {
    for (const log of this.#logs) log.close();
    // Wait for background preallocation, which would otherwise recreate a segment.
    await Promise.all(this.#logs.map(({ idle }) => idle));
    rmSync(this.path, { recursive: true, force: true });
  }
}

/** Builds an entry with unique data. */
export function entry(index: number, term = 1, bytes = 8, kind: LogEntry["kind"] = "commands"): LogEntry {
  const data = Uint8Array.from({ length: bytes }, (_, at) => (index * 31 + term * 7 + at) % 251);
  return { index, term, kind, data };
}

/** In-memory copies of a log's segment files, by segment number. */
export type Files = Map<number, Buffer>;

export function readFiles(folder: string): Files {
  const names = readdirSync(folder).filter((name) => name.endsWith(".log"));
  return new Map(names.sort().map((name) => [Number.parseInt(name, 10), readFileSync(join(folder, name))]));
}

export function segmentsOf(files: Files): Segments {
  return {
    numbers: [...files.keys()].sort((one, other) => one - other),
    name: (number) => `segment ${number}`,
    read: (number) => files.get(number) ?? Buffer.alloc(0),
  };
}

/** The content of a log, data included. */
export interface Content {
  readonly hardState: HardState;
  readonly start: LogPosition;
  readonly owner: string;
  readonly announced: LogPosition | undefined;
  readonly entries: readonly string[];
}

/** Scans a log's files and returns their content. */
export function contentOf(files: Files): Content & { readonly scanned: Scanned } {
  const data = new Map<number, LogEntry>();
  const onRecord = (record: LogRecord): void => {
    if (record.kind === "entry") data.set(record.entry.index, record.entry);
  };
  const scanned = scanLog(segmentsOf(files), onRecord);
  const { hardState, start, owner, announced, last } = scanned.image;
  const entries: string[] = [];
  for (let index = start.index + 1; index <= last; index += 1) {
    const found = data.get(index);
    entries.push(`${index} ${found?.term} ${found?.kind} ${found?.data.length} ${crc32(found?.data ?? "")}`);
  }
  return { hardState, start, owner, announced, entries, scanned };
}
