import type { Logger } from "pino";
import type { ServerOptions } from "../options/server-options.js";
import { type ConfigurationWarning, configurationWarnings } from "./configuration-warnings.js";
import { type FindReadable, SecretFiles } from "./secret-files.js";

/** Milliseconds between checks of a backup directory that cannot be written. */
const BACKUP_DIR_CHECK_MS = 60_000;

/** The dependencies of {@link Checklist}. */
export interface ChecklistParts {
  readonly options: ServerOptions;
  readonly logger: Logger;
  readonly isAuthOn: () => boolean;
  readonly hasRoot: () => boolean;
  /** Returns why a directory cannot be written. Undefined for a node without a real file system. */
  readonly directoryProblem: ((directory: string) => Promise<string | undefined>) | undefined;
  /** Undefined for a node without a real file system. */
  readonly readableSecrets: FindReadable | undefined;
}

/** Keeps a node's configuration warnings up to date for its report, and logs them. */
export class Checklist {
  readonly #parts: ChecklistParts;
  readonly #secrets = new SecretFiles();
  #backupDirProblem: string | undefined;
  #logged: readonly string[] = [];
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(parts: ChecklistParts) {
    this.#parts = parts;
  }

  get warnings(): ConfigurationWarning[] {
    const { options, isAuthOn, hasRoot } = this.#parts;
    return [
      ...configurationWarnings(options, {
        isAuthOn: isAuthOn(),
        hasRoot: hasRoot(),
        backupDirProblem: this.#backupDirProblem,
      }),
      ...this.#secrets.warnings,
    ];
  }

  /** Logs the warnings, and starts to check the backup directory, which a follower would never touch. */
  start(): void {
    const { options, readableSecrets } = this.#parts;
    this.logNewWarnings();
    if (options.backupDir !== "") void this.#checkBackupDir();
    if (readableSecrets !== undefined)
      this.#secrets.start(options, readableSecrets, () => this.logNewWarnings());
  }

  stop(): void {
    this.#isStopped = true;
    this.#secrets.stop();
    clearTimeout(this.#timer);
  }

  async #checkBackupDir(): Promise<void> {
    this.#backupDirProblem = await this.#parts.directoryProblem?.(this.#parts.options.backupDir);
    if (this.#isStopped) return;
    this.logNewWarnings();
    // A call to a remote disk that hangs keeps the process from exiting, so a working one is left alone.
    if (this.#backupDirProblem === undefined) return;
    // Scheduled only now, so that a hung disk blocks just one thread of the pool that also syncs the log.
    this.#timer = setTimeout(() => void this.#checkBackupDir(), BACKUP_DIR_CHECK_MS);
  }

  /** Logs the warnings that were not there at the last call. */
  logNewWarnings(): void {
    const lines = this.warnings.map(({ problem, advice }) => `${problem}: ${advice}`);
    for (const line of lines) {
      if (!this.#logged.includes(line)) this.#parts.logger.warn(line);
    }
    this.#logged = lines;
  }
}
