import type { Logger } from "pino";
import type { ServerOptions } from "../options/server-options.js";
import { certificateNameWarnings, type Presented } from "./certificate-names.js";
import { type ConfigurationWarning, configurationWarnings } from "./configuration-warnings.js";
import { type FindReadable, SecretFiles } from "./secret-files.js";

/** Milliseconds between checks of a backup directory that cannot be written. */
const BACKUP_DIR_CHECK_MS = 60_000;
/** Milliseconds between checks of the certificates, which a reload or a move of the member can outdate. */
const CERTIFICATES_CHECK_MS = 1_000;

/** The dependencies of {@link Checklist}. */
export interface ChecklistParts {
  readonly options: ServerOptions;
  readonly logger: Logger;
  readonly isAuthOn: () => boolean;
  readonly hasRoot: () => boolean;
  readonly presented: Presented;
  /** The warnings about files of the data directory, which the node logs itself. */
  readonly fileWarnings?: () => readonly ConfigurationWarning[];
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
  #certificatesTimer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(parts: ChecklistParts) {
    this.#parts = parts;
  }

  get warnings(): ConfigurationWarning[] {
    return [...this.#configurationWarnings, ...(this.#parts.fileWarnings?.() ?? [])];
  }

  get #configurationWarnings(): ConfigurationWarning[] {
    const { options, isAuthOn, hasRoot, presented } = this.#parts;
    return [
      ...configurationWarnings(options, {
        isAuthOn: isAuthOn(),
        hasRoot: hasRoot(),
        backupDirProblem: this.#backupDirProblem,
      }),
      ...certificateNameWarnings(options, presented),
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
    this.#followCertificates();
  }

  stop(): void {
    this.#isStopped = true;
    this.#secrets.stop();
    clearTimeout(this.#timer);
    clearInterval(this.#certificatesTimer);
  }

  #followCertificates(): void {
    const { options, presented } = this.#parts;
    if (options.clientTlsCert === "" && options.peerTlsCert === "") return;
    const problems = (): string => JSON.stringify(certificateNameWarnings(options, presented));
    let known = problems();
    this.#certificatesTimer = setInterval(() => {
      const before = known;
      known = problems();
      if (known !== before) this.logNewWarnings();
    }, CERTIFICATES_CHECK_MS).unref();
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
    const lines = this.#configurationWarnings.map(({ problem, advice }) => `${problem}: ${advice}`);
    for (const line of lines) {
      if (!this.#logged.includes(line)) this.#parts.logger.warn(line);
    }
    this.#logged = lines;
  }
}
