import {
  closeSync,
  existsSync,
  mkdirSync,
  openSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeSync,
} from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { programFile } from "#common/package-files";
import type { Random } from "../random/seeded-random.ts";

/** Variable that tells a server's recorder where to keep its journals. */
export const JOURNAL_FOLDER = "UNSYNCED_WRITES_JOURNALS";

/** The unit that a disk writes atomically, in bytes. */
const SECTOR_BYTES = 512;

/** What a file contained before an unsynced write: one line of a journal. */
export interface ReplacedBytes {
  /** The offset of the write in the file. */
  readonly at: number;
  /** The previous contents in base64. Shorter than the write if the write extended the file. */
  readonly bytes: string;
}

/**
 * Simulates power loss using per-server journals of unsynced log writes. Killing a process is not enough,
 * because the operating system still flushes its writes.
 */
export class UnsyncedWrites {
  readonly #directory: string;

  constructor(directory: string) {
    this.#directory = directory;
  }

  /** Node.js options that record a server's writes. */
  static readonly nodeOptions: readonly string[] = [
    "--import",
    pathToFileURL(programFile("checker/write-recorder")).href,
  ];

  /** The environment variables that a server needs to record its writes. */
  environmentOf(name: string): Readonly<Record<string, string>> {
    const folder = join(this.#directory, name);
    mkdirSync(folder, { recursive: true });
    return { [JOURNAL_FOLDER]: folder };
  }

  /**
   * Reverts unsynced writes in the log of a stopped server: all of them, or random sectors, since some may
   * have reached the disk. Returns the number of reverted sectors.
   */
  lose(name: string, logDirectory: string, random: Random): number {
    const folder = join(this.#directory, name);
    const keptShare = random.chance(0.5) ? 0 : 0.5;
    let lost = 0;
    for (const file of readdirSync(folder).sort()) {
      const segment = join(logDirectory, file);
      if (existsSync(segment)) lost += takeBack(segment, replacedIn(join(folder, file)), keptShare, random);
      rmSync(join(folder, file));
    }
    return lost;
  }
}

function replacedIn(journal: string): ReplacedBytes[] {
  const lines = readFileSync(journal, "utf8").split("\n");
  // An incomplete last line was still being recorded, so its write had not begun.
  return lines.slice(0, -1).map((line) => JSON.parse(line) as ReplacedBytes);
}

/**
 * Undoes writes, newest first. Once a write to a sector is chosen to survive, earlier writes to that sector
 * are not undone.
 */
function takeBack(
  file: string,
  replaced: readonly ReplacedBytes[],
  keptShare: number,
  random: Random,
): number {
  const kept = new Set<number>();
  const lost = new Set<number>();
  const descriptor = openSync(file, "r+");
  try {
    for (const { at, bytes } of [...replaced].reverse()) {
      const before = Buffer.from(bytes, "base64");
      for (let from = 0; from < before.length;) {
        const sector = Math.floor((at + from) / SECTOR_BYTES);
        const to = Math.min(before.length, (sector + 1) * SECTOR_BYTES - at);
        if (!lost.has(sector) && random.chance(keptShare)) kept.add(sector);
        if (!kept.has(sector)) {
          writeSync(descriptor, before, from, to - from, at + from);
          lost.add(sector);
        }
        from = to;
      }
    }
  } finally {
    closeSync(descriptor);
  }
  return lost.size;
}
