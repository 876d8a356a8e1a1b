import { statSync } from "node:fs";
import { idText } from "../raft/index.ts";
import { CorruptData } from "../storage/errors.ts";
import { LogImage } from "../storage/log/log-image.ts";
import type { LogRecord } from "../storage/log/log-record.ts";
import { type Scanned, type Segments, scanLog } from "../storage/log/log-scan.ts";
import { SegmentFolder } from "../storage/log/segment-file.ts";
import type { LogReport, SegmentReport } from "./report.ts";

/** The result of inspecting a log directory. */
export interface InspectedLog {
  readonly report: LogReport;
  /** The log's content, up to the first corruption. */
  readonly image: LogImage;
  /** The newest configuration in it, encoded; undefined when it holds none. */
  readonly configuration: { readonly index: number; readonly encoded: Uint8Array } | undefined;
  /** Describes the corruption, with its file and offset; undefined if the log is intact. */
  readonly damage: string | undefined;
}

/**
 * Reads a log as a starting node would, but writes nothing and does no cleanup. The log of a member that
 * `isFresh` may have no file yet. `appliedIndex` is that of the state.
 */
export function inspectLog(path: string, isFresh: boolean, appliedIndex: number): InspectedLog {
  const folder = new SegmentFolder(path);
  const walk = new LogWalk(folder.segments(appliedIndex));
  let scanned: Scanned | undefined;
  let damage: string | undefined;
  try {
    if (folder.numbers.length > 0) scanned = scanLog(walk.segments, (record) => walk.follow(record));
    else if (!isFresh) throw new CorruptData(`${path} contains no log file`);
  } catch (error) {
    if (!(error instanceof CorruptData)) throw error;
    damage = error.message;
  }
  const image = scanned?.image ?? walk.image;
  const report = reportOf(folder, walk, scanned, damage);
  return { report, image, configuration: walk.newestConfiguration(image), damage };
}

/** Records a scan's progress, so that partial results are available even if the scan rejects the log. */
class LogWalk {
  readonly image = new LogImage();
  /** Entries read, by the number of the segment. */
  readonly entries = new Map<number, number>();
  /** The segments to scan. */
  readonly segments: Segments;
  /** The numbers of the first and the current segment of the scan. Both are 0 before it starts. */
  first = 0;
  current = 0;
  readonly #configurations = new Map<number, Uint8Array>();

  constructor(segments: Segments) {
    const begin = (number: number): void => {
      if (this.first === 0) this.first = this.current = number;
    };
    this.segments = {
      ...segments,
      read(number) {
        begin(number);
        return segments.read(number);
      },
    };
  }

  follow(record: LogRecord): void {
    this.image.follow(record, (offset, bytes) => ({ segment: this.current, offset, bytes, mask: 0 }));
    if (record.kind === "end") this.current += 1;
    if (record.kind !== "entry") return;
    this.entries.set(this.current, (this.entries.get(this.current) ?? 0) + 1);
    const { index, kind, data } = record.entry;
    // Copy the data, because it is a view that would keep the whole segment in memory.
    if (kind === "configuration") this.#configurations.set(index, Uint8Array.from(data));
  }

  newestConfiguration(image: LogImage): InspectedLog["configuration"] {
    const index = image.entries.configurations.at(-1);
    const encoded = index === undefined ? undefined : this.#configurations.get(index);
    return index === undefined || encoded === undefined ? undefined : { index, encoded };
  }
}

function reportOf(
  folder: SegmentFolder,
  walk: LogWalk,
  scanned: Scanned | undefined,
  damage: string | undefined,
): LogReport {
  const { hardState, start, last, entries, missingUpTo } = scanned?.image ?? walk.image;
  const { numbers } = folder;
  const isMissing = walk.current > 0 && !numbers.includes(walk.current);
  const torn = scanned === undefined ? 0 : scanned.dirtyTo - scanned.offset;
  return {
    term: hardState.term,
    votedFor: hardState.vote === 0 ? null : idText(hardState.vote),
    firstIndex: (missingUpTo ?? start.index) + 1,
    lastIndex: last,
    lastTerm: last > entries.base && last <= entries.last ? entries.term(last) : start.term,
    bytes: entries.dataBytes,
    segments: [...numbers, ...(isMissing ? [walk.current] : [])].map((number) => {
      const file = folder.file(number);
      const bytes = statSync(file, { throwIfNoEntry: false })?.size ?? 0;
      const condition =
        isMissing && number === walk.current ? "missing" : conditionOf(number, file, walk, damage);
      return { file, bytes, condition, entries: walk.entries.get(number) ?? 0 };
    }),
    torn:
      scanned === undefined || torn === 0
        ? null
        : { file: folder.file(scanned.segment), offset: scanned.offset, bytes: torn },
  };
}

/** A scan ends in the last segment of the log, or in the one that is damaged. */
function conditionOf(
  number: number,
  file: string,
  { first, current }: LogWalk,
  damage: string | undefined,
): SegmentReport["condition"] {
  if (number < first) return "unused";
  if (number > current) return damage === undefined ? "unused" : "unread";
  return damage?.startsWith(file) === true ? "damaged" : "sound";
}
