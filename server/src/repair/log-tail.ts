import type { LogEntry, LogPosition } from "../raft/index.ts";
import { CorruptData } from "../storage/errors.ts";
import { LogImage } from "../storage/log/log-image.ts";
import { scanLog } from "../storage/log/log-scan.ts";
import { SegmentFolder } from "../storage/log/segment-file.ts";

/**
 * Returns the log entries that follow a state, stopping at any corruption. Returns none if the log has a
 * conflicting entry at the state's position: a snapshot has replaced the log, and startup would discard it
 * too. All entries are loaded into memory, so their size is bounded only by log retention.
 */
export function entriesAfter(path: string, { index, term }: LogPosition): readonly LogEntry[] {
  const image = new LogImage();
  const read = new Map<number, LogEntry>();
  const segments = new SegmentFolder(path).segments(index);
  if (segments.numbers.length === 0) return [];
  try {
    scanLog(segments, (record) => {
      image.follow(record, (offset, bytes) => ({ segment: 0, offset, bytes, mask: 0 }));
      if (record.kind === "entry") read.set(record.entry.index, record.entry);
    });
  } catch (error) {
    if (!(error instanceof CorruptData)) throw error;
  }
  const { start, last, entries, missingUpTo, announced } = image;
  if (index < (missingUpTo ?? start.index) || index > last) return [];
  const follows =
    index === missingUpTo
      ? announced?.index !== index
      : (index === start.index ? start.term : entries.term(index)) === term;
  if (!follows) return [];
  const following = Array.from({ length: last - index }, (_, at) => read.get(index + 1 + at));
  return following.filter((entry) => entry !== undefined);
}
