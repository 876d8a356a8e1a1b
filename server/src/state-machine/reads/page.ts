import type { Range } from "../command.ts";
import { type Entry, listed } from "../keys/entry.ts";
import { loaded } from "../keys/stored-entry.ts";
import type { Versions } from "../keys/versions.ts";
import { PAGE_STORAGE_READS_MAX } from "../limits.ts";
import type { RangeEntry } from "../results/result.ts";
import { nodeBytes } from "../results/result-bytes.ts";

/**
 * Whether a read is part of a log entry. If so, its values are loaded only after the result is truncated;
 * otherwise immediately.
 */
export type ReadPlace = "outsideLog" | "inLog";

/** Converts an entry to the form that a range read returns. */
export function returned(entry: Entry, { keysOnly, defersValues }: Range, place: ReadPlace): Entry {
  if (keysOnly) return listed(entry);
  return place === "outsideLog" && defersValues !== true ? loaded(entry) : entry;
}

/**
 * Collects the entries of a range read. For reads that are not part of a log entry, a page with `bytesMax`
 * also ends after a few storage reads, so that the caller can yield if the disk is slow.
 */
export class Page {
  readonly entries: RangeEntry[] = [];
  readonly #versions: Pick<Versions, "storageReads">;
  readonly #storageReadsEnd: number;
  #leftBytes: number;

  constructor(versions: Pick<Versions, "storageReads">, { bytesMax }: Range, place: ReadPlace) {
    this.#versions = versions;
    this.#leftBytes = bytesMax ?? Number.POSITIVE_INFINITY;
    const isPaced = place === "outsideLog" && bytesMax !== undefined;
    this.#storageReadsEnd = isPaced
      ? versions.storageReads + PAGE_STORAGE_READS_MAX
      : Number.POSITIVE_INFINITY;
  }

  get isFull(): boolean {
    return this.#leftBytes < 0 || this.#versions.storageReads >= this.#storageReadsEnd;
  }

  add(found: RangeEntry): void {
    this.entries.push(found);
    this.#leftBytes -= nodeBytes(found);
  }
}
