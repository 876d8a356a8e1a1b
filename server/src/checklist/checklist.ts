import type { Logger } from "pino";
import { readableSecretsWarnings } from "#common/health/secret-warnings";
import { portThatNeedsAuthentication } from "../options/open-ports.ts";
import type { ServerOptions } from "../options/server-options.ts";
import { certificateNameWarnings, type Presented } from "./certificate-names.ts";
import { type ConfigurationWarning, configurationWarnings } from "./configuration-warnings.ts";

/** Milliseconds between checks of a backup directory that cannot be written. */
const BACKUP_DIR_CHECK_MS = 60_000;
/** Milliseconds between checks of certificates and secrets. It is short, so that `quorate doctor` confirms a fix. */
const CREDENTIALS_CHECK_MS = 1_000;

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
  /** Returns those of the files that every user can read. Undefined for a node without a real file system. */
  readonly readableSecrets: ((paths: readonly string[]) => Promise<string[]>) | undefined;
}

/** Keeps a node's configuration warnings up to date for its report, and logs them. */
export class Checklist {
  readonly #parts: ChecklistParts;
  #readableSecrets: readonly string[] = [];
  #backupDirProblem: string | undefined;
  #logged: readonly string[] = [];
  #backupDirTimer: NodeJS.Timeout | undefined;
  #credentialsTimer: NodeJS.Timeout | undefined;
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
      ...readableSecretsWarnings(this.#readableSecrets),
    ];
  }

  /** Logs the warnings, and starts to check the credentials and the backup directory, which a follower would never touch. */
  start(): void {
    const { backupDir, clientTlsKey, peerTlsKey, httpTlsKey, rootTokenFile } = this.#parts.options;
    this.#logNewWarnings();
    if (backupDir !== "") void this.#checkBackupDir();
    const secrets = [clientTlsKey, peerTlsKey, httpTlsKey, rootTokenFile].filter((path) => path !== "");
    const mayTurnAway = portThatNeedsAuthentication(this.#parts.options) !== undefined;
    if (secrets.length > 0 || mayTurnAway) void this.#checkCredentials(secrets);
  }

  stop(): void {
    this.#isStopped = true;
    clearTimeout(this.#backupDirTimer);
    clearTimeout(this.#credentialsTimer);
  }

  /** Files get copied and renewed, a member moves, and authentication is turned off, all while a node runs. */
  async #checkCredentials(secrets: readonly string[]): Promise<void> {
    this.#readableSecrets = (await this.#parts.readableSecrets?.(secrets)) ?? [];
    if (this.#isStopped) return;
    this.#logNewWarnings();
    this.#credentialsTimer = setTimeout(
      () => void this.#checkCredentials(secrets),
      CREDENTIALS_CHECK_MS,
    ).unref();
  }

  async #checkBackupDir(): Promise<void> {
    this.#backupDirProblem = await this.#parts.directoryProblem?.(this.#parts.options.backupDir);
    if (this.#isStopped) return;
    this.#logNewWarnings();
    // A call to a remote disk that hangs keeps the process from exiting, so a working one is left alone.
    if (this.#backupDirProblem === undefined) return;
    // Scheduled only now, so that a hung disk blocks just one thread of the pool that also syncs the log.
    this.#backupDirTimer = setTimeout(() => void this.#checkBackupDir(), BACKUP_DIR_CHECK_MS);
  }

  /** Logs the warnings that were not there at the last call. */
  #logNewWarnings(): void {
    const lines = this.#configurationWarnings.map(({ problem, advice }) => `${problem}: ${advice}`);
    for (const line of lines) {
      if (!this.#logged.includes(line)) this.#parts.logger.warn(line);
    }
    this.#logged = lines;
  }
}
