import { existsSync, mkdirSync, readdirSync, renameSync, rmdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { makePrivateDirectory } from "#common/make-directory";
import {
  type DataDirectory,
  openDataDirectory,
  REPLACEMENT_FOLDER,
  RETIRED_PREFIX,
} from "../storage/data-directory.ts";
import { syncDirectory } from "../storage/durable-file.ts";
import { UnusableDataDirectory } from "../storage/errors.ts";
import { lockForReading } from "./reading-lock.ts";
import type { Recovered } from "./report.ts";

const UNFINISHED_FOLDER = "new.partial";
const RETIRING_FOLDER = `${RETIRED_PREFIX}.partial`;
/** A node's files, with their journals and temporary copies. The lock file stays, because it is in use. */
const nodeFile =
  /^(?:log|(?:log|state|incoming|outgoing|backup)\.db|(?:identity|peers|administrator|recovered)\.json|survivor\.txt)(?:-wal|-shm|\.new)?$/;

/**
 * Replaces the node's files in a data directory with those of a new cluster, and keeps the old ones in a
 * subdirectory. The directory itself stays, so it may be a mount point.
 *
 * Invariant: after a crash at any step, the directory holds the old data, or the new data, or a complete
 * replacement folder. A node refuses to start beside that folder, and the next `open` finishes the exchange.
 * So the directory never looks empty, and no node starts on a mixture.
 */
export class InPlace implements Disposable {
  readonly #path: string;
  readonly #lock: Disposable;

  private constructor(path: string, lock: Disposable) {
    this.#path = path;
    this.#lock = lock;
  }

  /** Keeps nodes off the directory until disposal. @throws UnusableDataDirectory if one is running on it. */
  static open(path: string): InPlace {
    makePrivateDirectory(path);
    const lock = lockForReading(path);
    if (lock.inUse) throw new UnusableDataDirectory(`${path} is in use: stop its node first`);
    try {
      if (existsSync(join(path, REPLACEMENT_FOLDER))) exchange(path);
      return new InPlace(path, lock);
    } catch (error) {
      lock[Symbol.dispose]();
      throw error;
    }
  }

  /** Calls `fill` with an empty directory, and then moves its files into place. */
  async replace(fill: (target: DataDirectory) => Promise<Recovered>): Promise<Recovered> {
    const path = this.#path;
    const unfinished = join(path, UNFINISHED_FOLDER);
    const discard = (): void => rmSync(unfinished, { recursive: true, force: true });
    discard();
    const made = await fill(openDataDirectory(unfinished)).catch((error: unknown) => {
      discard();
      throw error;
    });
    mkdirSync(join(path, RETIRING_FOLDER), { recursive: true, mode: 0o700 });
    syncDirectory(path);
    renameSync(unfinished, join(path, REPLACEMENT_FOLDER));
    syncDirectory(path);
    return { ...made, directory: path, retired: exchange(path) };
  }

  [Symbol.dispose](): void {
    this.#lock[Symbol.dispose]();
  }
}

/**
 * Moves the old files out and the new ones in. The retiring folder exists until every old file has been
 * moved, which tells a second attempt whose files it finds. Returns where the old files are, if any.
 */
function exchange(path: string): string | undefined {
  const retired = existsSync(join(path, RETIRING_FOLDER)) ? retire(path) : undefined;
  const replacement = join(path, REPLACEMENT_FOLDER);
  move(readdirSync(replacement), replacement, path);
  rmdirSync(replacement);
  syncDirectory(path);
  return retired;
}

function retire(path: string): string | undefined {
  const retiring = join(path, RETIRING_FOLDER);
  move(
    readdirSync(path).filter((name) => nodeFile.test(name)),
    path,
    retiring,
  );
  const time = new Date().toISOString().replace(/[-:.]/g, "");
  const retired = readdirSync(retiring).length > 0 ? join(path, `${RETIRED_PREFIX}-${time}`) : undefined;
  if (retired === undefined) rmdirSync(retiring);
  else renameSync(retiring, retired);
  syncDirectory(path);
  return retired;
}

function move(names: readonly string[], from: string, to: string): void {
  for (const name of names) renameSync(join(from, name), join(to, name));
  syncDirectory(to);
  syncDirectory(from);
}
