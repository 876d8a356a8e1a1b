import { statSync } from "node:fs";
import { readdir, rm, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "pino";
import { BackupFolder } from "../backup/backup-folder.js";
import { recoveryBytes } from "../node/maintenance/disk-space.js";
import { rotatedFiles } from "../observability/audit-log.js";
import type { ServerOptions } from "../options/server-options.js";
import { freeBytesOf } from "../storage/free-space.js";

/** Bytes to keep free for the node's own files, which grow in steps, and also between two checks. */
const HEADROOM_BYTES = 67_108_864;
/** Milliseconds that a start waits to learn which disk a directory is on. A remote one may hang. */
const LOCATE_WAIT_MS = 1_000;

type CleanupOptions = Pick<ServerOptions, "dataDir" | "backupDir" | "auditLog" | "diskSpaceMinBytes">;

/**
 * Deletes earlier backups and rotated audit files, oldest first, when the node needs their space.
 *
 * Invariant: while such a file is left on the disk of the data directory, the node has its reserve, and room
 * for a copy of its state, without which it could neither send nor receive a snapshot. The newest backup of
 * each history is never deleted, and neither is a file on another disk.
 */
export class DiskCleanup {
  readonly #options: CleanupOptions;
  readonly #logger: Logger;
  /** Each lists the expendable files of a directory that is on the data disk. */
  readonly #sources: (() => Promise<string[]> | string[])[] = [];
  #running: Promise<void> | undefined;

  constructor(options: CleanupOptions, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
  }

  /** Makes room before the node opens its files, so that it starts on a disk that has filled meanwhile. */
  async start(): Promise<void> {
    const { dataDir, backupDir, auditLog } = this.#options;
    await removeAbandonedCopies(dataDir);
    const add = async (path: string, list: () => Promise<string[]> | string[]): Promise<void> => {
      if (path !== "" && (await diskOf(path)) === (await diskOf(dataDir))) this.#sources.push(list);
    };
    const located = Promise.all([
      add(backupDir, () => new BackupFolder(backupDir).superseded()),
      add(auditLog === "-" ? "" : auditLog, () => rotatedFiles(auditLog)),
    ]);
    await Promise.race([located, sleep(LOCATE_WAIT_MS)]);
    await this.makeRoom();
  }

  /** Also makes room for a snapshot of `incomingBytes`. Joins a cleanup that is under way. Never rejects. */
  readonly makeRoom = (incomingBytes = 0): Promise<void> => {
    this.#running ??= this.#deleteOldest(incomingBytes)
      .catch((err: unknown) => this.#logger.debug({ err }, "could not free disk space"))
      .finally(() => {
        this.#running = undefined;
      });
    return this.#running;
  };

  async #deleteOldest(incomingBytes: number): Promise<void> {
    const { dataDir, diskSpaceMinBytes } = this.#options;
    const stateBytes = statSync(join(dataDir, "state.db"), { throwIfNoEntry: false })?.size ?? 0;
    const wantedBytes =
      recoveryBytes(diskSpaceMinBytes) + HEADROOM_BYTES + Math.max(stateBytes, incomingBytes);
    let freeBytes = freeBytesOf(dataDir) ?? wantedBytes;
    if (freeBytes >= wantedBytes) return;
    for (const { file, size } of await this.#expendableFiles()) {
      await rm(file, { force: true });
      this.#logger.warn(
        { file, freeBytes, wantedBytes },
        "deleted an old file to leave disk space for the node",
      );
      freeBytes += size;
      if (freeBytes >= wantedBytes) return;
    }
  }

  /** The files that may be deleted, oldest first. */
  async #expendableFiles(): Promise<{ readonly file: string; readonly size: number }[]> {
    const disk = await diskOf(this.#options.dataDir);
    const found = [];
    for (const list of this.#sources) {
      for (const file of await list()) {
        const status = await stat(file).catch(() => undefined);
        // A volume may have been mounted on the directory since the start.
        if (status !== undefined && status.dev === disk)
          found.push({ file, size: status.size, writtenMs: status.mtimeMs });
      }
    }
    return found.sort((a, b) => a.writtenMs - b.writtenMs);
  }
}

/** In a container, the data directory is also TMPDIR, and the commands in it are killed with the node. */
async function removeAbandonedCopies(dataDir: string): Promise<void> {
  for (const name of await readdir(dataDir).catch(() => [])) {
    if (/^quorate-(?:inspect|verify)-\w{6}$/.test(name))
      await rm(join(dataDir, name), { recursive: true }).catch(() => undefined);
  }
}

/** Returns the device of a path, or of its nearest ancestor if it does not exist yet. */
async function diskOf(given: string): Promise<number | undefined> {
  const path = resolve(given);
  const status = await stat(path).catch(() => undefined);
  return status?.dev ?? (dirname(path) === path ? undefined : diskOf(dirname(path)));
}
