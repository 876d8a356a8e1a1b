import { createWriteStream } from "node:fs";
import { Readable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { constants, createGzip } from "node:zlib";
import type { Logger } from "pino";
import type { BackupReport } from "../node/backup-report.ts";
import type { Node } from "../node/node.ts";
import { generateArchive } from "./archive.ts";
import { BackupFolder, type KeptBackup, sizeOf } from "./backup-folder.ts";
import { backupBounds } from "./bounds.ts";
import { FillWatch } from "./fill-watch.ts";

/** The dependencies and settings of `ScheduledBackups`. */
export interface ScheduledBackupsParts {
  readonly node: Pick<
    Node,
    "name" | "machine" | "status" | "read" | "entryApplied" | "heldHistory" | "renewLeases" | "remainingMs"
  >;
  readonly directory: string;
  /** Milliseconds from one backup to the next. */
  readonly everyMs: number;
  /** The maximum number of backups to keep. */
  readonly kept: number;
  /** The bytes to leave free, given the size of the backup that the new one supersedes. */
  readonly spareBytes: (previousBytes: number) => number;
  readonly logger: Logger;
}

/** The backup schedule of the current leadership. */
interface Leading {
  readonly sinceMs: number;
  newestMs: number | undefined;
  /** When to check next whether a backup is due. */
  dueMs: number;
}

/**
 * Takes periodic backups, and one after the store has been filled. Only the leader does so, so a cluster takes one at a time. A new leader resumes the
 * schedule from the backups in its folder, which all nodes may share. Times use the wall clock, because they
 * must survive restarts. Failures are logged and retried, and do not affect the node.
 */
export class ScheduledBackups {
  readonly #parts: ScheduledBackupsParts;
  readonly #folder: BackupFolder;
  readonly #fills: FillWatch;
  readonly #stopping = new AbortController();
  readonly #timer: NodeJS.Timeout;
  #leading: Leading | undefined;
  #isBusy = true;
  #failures = 0;
  #isFailing = false;

  constructor(parts: ScheduledBackupsParts) {
    this.#parts = parts;
    this.#folder = new BackupFolder(parts.directory);
    this.#fills = new FillWatch(parts.node.machine);
    this.#timer = setInterval(() => void this.#poll(), Math.min(backupBounds.backupPollMs, parts.everyMs));
    this.#timer.unref();
    // This node may have been killed during a backup, and may never lead again.
    void this.#folder.removeDraft(parts.node.machine.historyId, parts.node.name).then(() => {
      this.#isBusy = false;
    });
  }

  get report(): BackupReport {
    const leading = this.#leading;
    const failures = this.#failures;
    const isFailing = this.#isFailing;
    const ageMs = leading && Math.max(0, Date.now() - (leading.newestMs ?? leading.sinceMs));
    return { everyMs: this.#parts.everyMs, ageMs, failures, isFailing };
  }

  /** Aborts a backup in progress. */
  stop(): void {
    clearInterval(this.#timer);
    this.#stopping.abort();
  }

  get #leads(): boolean {
    const { node } = this.#parts;
    return !this.#stopping.signal.aborted && node.status.role === "leader" && node.machine.historyId !== "";
  }

  async #poll(): Promise<void> {
    if (this.#isBusy) return;
    const nowMs = Date.now();
    const isFilled = this.#fills.observe(this.#parts.node.machine, nowMs);
    if (!this.#leads) {
      this.#leading = undefined;
      this.#isFailing = false;
      return;
    }
    this.#leading ??= { sinceMs: nowMs, newestMs: undefined, dueMs: nowMs };
    // A clock that was set back must not delay the next backup by more than the interval.
    const leftMs = this.#leading.dueMs - nowMs;
    if (!isFilled && leftMs > 0 && leftMs <= this.#parts.everyMs) return;
    this.#isBusy = true;
    await this.#attend(this.#leading);
    this.#isBusy = false;
  }

  /** Makes a backup if there is no recent one, and removes surplus ones. */
  async #attend(leading: Leading): Promise<void> {
    const { node, everyMs, kept, logger } = this.#parts;
    const { historyId } = node.machine;
    try {
      const [newest] = await this.#folder.list(historyId, Date.now());
      leading.newestMs = newest?.madeMs;
      const isRecent =
        newest !== undefined &&
        Math.abs(Date.now() - newest.madeMs) < everyMs &&
        newest.madeMs >= this.#fills.filledMs;
      const { madeMs } = isRecent ? newest : await this.#make(historyId, newest);
      leading.newestMs = madeMs;
      leading.dueMs = madeMs + everyMs;
      await this.#folder.removeOld(historyId, madeMs, kept);
      this.#isFailing = false;
    } catch (error) {
      if (!this.#leads) {
        logger.info(
          "a backup was abandoned because this node is no longer the leader: the next leader will make the backup",
        );
        return;
      }
      this.#failures += 1;
      this.#isFailing = true;
      leading.dueMs = Date.now() + Math.min(everyMs, backupBounds.backupRetryMs);
      const problem = error instanceof Error ? error.message : String(error);
      logger.error({ directory: this.#parts.directory }, `the backup failed and will be retried: ${problem}`);
    }
  }

  async #make(historyId: string, newest: KeptBackup | undefined): Promise<KeptBackup> {
    const { node, spareBytes, logger } = this.#parts;
    const folder = this.#folder;
    const lastBytes = newest === undefined ? 0 : await sizeOf(newest.file);
    // The store may have shrunk since.
    await folder.checkFreeSpace(Math.min(lastBytes, node.machine.spaceBytes), spareBytes(lastBytes));
    const beganMs = Date.now();
    await this.#confirmLeadership();
    await node.entryApplied();
    const { revision } = node.machine;
    this.#fills.backingUp(node.machine, beganMs);
    const release = node.heldHistory.hold(revision);
    const count = { keys: 0 };
    const beforePiece = async (): Promise<void> => {
      if (!this.#leads) throw new Error("this node is no longer the leader");
      await node.entryApplied();
    };
    async function* withinSpace(pieces: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
      let uncheckedBytes = 0;
      for await (const piece of pieces) {
        yield piece;
        uncheckedBytes += piece.length;
        if (uncheckedBytes < backupBounds.backupSpaceCheckBytes) continue;
        uncheckedBytes = 0;
        await folder.checkFreeSpace(0, spareBytes(lastBytes));
      }
    }
    const created = new Date(beganMs).toISOString();
    try {
      const made = await folder.add(historyId, beganMs, node.name, (draft) =>
        pipeline(
          Readable.from(generateArchive({ node, revision, created, beforePiece, withUsers: true }, count)),
          // Use the fastest compression, to leave CPU time for serving requests.
          createGzip({ level: constants.Z_BEST_SPEED }),
          withinSpace,
          createWriteStream(draft, { mode: 0o600, flush: true }),
          { signal: this.#stopping.signal },
        ),
      );
      const bytes = await sizeOf(made.file);
      const tookMs = Date.now() - beganMs;
      logger.info({ file: made.file, revision, keys: count.keys, bytes, tookMs }, "made a backup");
      return made;
    } finally {
      release();
    }
  }

  /**
   * Confirms leadership with a quorum. A deposed leader may still believe that it leads, and the backup must
   * include all writes acknowledged before it started.
   */
  async #confirmLeadership(): Promise<void> {
    await new Promise<void>((resolve, reject) => {
      this.#parts.node.read((failure) =>
        failure === undefined ? resolve() : reject(new Error(failure.message)),
      );
    });
  }
}
