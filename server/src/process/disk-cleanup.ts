import { statSync } from "node:fs";
import { readdir, rm, stat } from "node:fs/promises";
import { dirname, join, relative, resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "pino";
import { BackupFolder } from "../backup/backup-folder.ts";
import { recoveryBytes } from "../node/maintenance/disk-space.ts";
import { rotatedFiles } from "../observability/audit-log.ts";
import type { ServerOptions } from "../options/server-options.ts";
import { COPY_FILES } from "../storage/data-directory.ts";
import { freeBytesOf } from "../storage/free-space.ts";

/** Bytes to keep free for the node's own files, which grow in steps, and also between two checks. */
const HEADROOM_BYTES = 67_108_864;
/** Files that take fewer bytes together are kept, because deleting them would not help. */
const WORTHWHILE_BYTES = 8_388_608;
/** Milliseconds that a start waits to learn which disk a directory is on. A remote one may hang. */
const LOCATE_WAIT_MS = 1_000;

type CleanupOptions = Pick<ServerOptions, "dataDir" | "backupDir" | "auditLog" | "diskSpaceMinBytes">;

/**
 * Deletes earlier backups and rotated audit files, oldest first, when the node needs their space.
 *
 * Invariant: while such a file is left on the disk of the data directory, the node has its reserve, and room
 * for a copy of its state, without which it could neither send nor receive a snapshot. The newest backup of
 * each history is never deleted, and neither is a file on another disk, or one that may be another cluster's.
 */
export class DiskCleanup {
  /** Returns the node's history ID; "" until it has one. */
  history = (): string => "";
  readonly #options: CleanupOptions;
  readonly #logger: Logger;
  /** Whether the data disk is known to hold these files. */
  #hasBackups = false;
  #hasAuditLog = false;
  #running: Promise<void> | undefined;

  constructor(options: CleanupOptions, logger: Logger) {
    this.#options = options;
    this.#logger = logger;
  }

  /** Makes room before the node opens its files, so that it starts on a disk that has filled meanwhile. */
  async start(): Promise<void> {
    const { dataDir, backupDir, auditLog } = this.#options;
    await removeAbandonedCopies(dataDir);
    const isOnDisk = async (path: string): Promise<boolean> =>
      path !== "" && path !== "-" && (await diskOf(path)) === (await diskOf(dataDir));
    const located = Promise.all([
      isOnDisk(backupDir).then((isThere) => {
        this.#hasBackups = isThere;
      }),
      isOnDisk(auditLog).then((isThere) => {
        this.#hasAuditLog = isThere;
      }),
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

  /** The bytes that a new backup must leave free, if it supersedes one of `previousBytes`. */
  readonly spareBytesOfBackup = (previousBytes: number): number => {
    const copyBytes = this.#hasBackups ? Math.max(0, this.#copyBytes(0) - previousBytes) : 0;
    return recoveryBytes(this.#options.diskSpaceMinBytes) + copyBytes;
  };

  /** The bytes that a copy of the state needs, beyond those that one in progress has. */
  #copyBytes(incomingBytes: number): number {
    const sizeOf = (name: string): number =>
      statSync(join(this.#options.dataDir, name), { throwIfNoEntry: false })?.size ?? 0;
    const copiedBytes = Math.max(...Object.values(COPY_FILES).map(sizeOf));
    return Math.max(0, Math.max(sizeOf("state.db"), incomingBytes) - copiedBytes);
  }

  async #deleteOldest(incomingBytes: number): Promise<void> {
    const { dataDir, diskSpaceMinBytes } = this.#options;
    const wantedBytes = recoveryBytes(diskSpaceMinBytes) + HEADROOM_BYTES + this.#copyBytes(incomingBytes);
    let freeBytes = freeBytesOf(dataDir) ?? wantedBytes;
    if (freeBytes >= wantedBytes) return;
    const files = await this.#expendableFiles();
    if (files.reduce((sum, { size }) => sum + size, 0) < WORTHWHILE_BYTES) return;
    for (const { file, size } of files) {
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
    const { dataDir, backupDir, auditLog } = this.#options;
    // Other clusters may share a directory that is not in the node's own.
    const isOwn = !relative(dataDir, backupDir).startsWith("..");
    const backups = this.#hasBackups
      ? await new BackupFolder(backupDir).superseded(isOwn ? undefined : this.history())
      : [];
    const disk = await diskOf(dataDir);
    const found = [];
    for (const file of [...backups, ...(this.#hasAuditLog ? rotatedFiles(auditLog) : [])]) {
      const status = await stat(file).catch(() => undefined);
      // A volume may have been mounted on the directory since the start.
      if (status !== undefined && status.dev === disk)
        found.push({ file, size: status.size, writtenMs: status.mtimeMs });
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
