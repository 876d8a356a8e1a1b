import type { Logger } from "pino";
import type { Restorable } from "../../storage/kept-file.js";
import type { LogStore } from "../../storage/log/log-store.js";
import { nodeBounds } from "../bounds.js";
import type { Part } from "../part.js";
import type { LogQueue } from "./log-queue.js";

/** Dependencies of {@link FileRepairs}. */
export interface FileRepairsParts {
  /** Set if the data is not meant to outlive the process. */
  readonly isVolatile: boolean;
  readonly log: Pick<LogStore, "loss" | "leaveLostSegment">;
  readonly logQueue: Pick<LogQueue, "leaveLostSegment">;
  readonly state: { lostFile(): string | undefined };
  readonly restorable: readonly Restorable[];
  readonly logger: Pick<Logger, "info" | "warn" | "error">;
}

/** A file that is not repaired yet, in the form of the production checklist. */
export interface FileWarning {
  readonly check: "data directory";
  readonly problem: string;
  readonly advice: string;
}

const ADVICE = "keep the node running until this warning ends; see `quorate runbook damaged-data-directory`";

/**
 * Repairs the data directory of a running node. A small file is written again. A lost segment of the log is
 * left behind: the log continues in a new one, and is cut past the lost one once the state has its entries.
 *
 * Invariant: nothing is repaired while the state file is lost. The directory may then have been moved, or its
 * path may belong to another node.
 */
export class FileRepairs implements Part {
  /** The index up to which the log must be cut, to be rid of a lost segment; 0 if there is none. */
  lostIndex = 0;
  warnings: readonly FileWarning[] = [];
  readonly #parts: FileRepairsParts;
  #nextMs = 0;
  #lostSegment: string | undefined;

  constructor(parts: FileRepairsParts) {
    this.#parts = parts;
  }

  tick(nowMs: number): void {
    if (nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + nodeBounds.dataFilesIntervalMs;
    this.#repair(this.#parts.logQueue);
  }

  /** Repairs what the next start needs. Call it when the log is idle, and before the state is closed. */
  finish(): void {
    this.#repair(this.#parts.log);
  }

  #repair(writer: { leaveLostSegment(): void }): void {
    const { isVolatile, log, state, restorable, logger } = this.#parts;
    this.lostIndex = 0;
    if (isVolatile) return;
    let loss: ReturnType<LogStore["loss"]>;
    try {
      if (state.lostFile() !== undefined) {
        this.warnings = [];
        return;
      }
      loss = log.loss();
    } catch {
      // An error is no evidence of a loss. If the disk has failed, the next write reports it.
      return;
    }
    const problems = restorable.flatMap((file) => this.#restore(file));
    for (const problem of problems) {
      if (!this.warnings.some((each) => each.problem === problem)) logger.error(`${problem}: ${ADVICE}`);
    }
    if (loss !== undefined) {
      const { file, lastIndex } = loss;
      if (file === this.#lostSegment) problems.push(`the log still needs ${file}, which is lost`);
      else logger.warn({ file }, "a segment of the log was deleted or truncated: continuing without it");
      if (lastIndex === undefined) writer.leaveLostSegment();
      else this.lostIndex = lastIndex;
    } else if (this.#lostSegment !== undefined) {
      logger.info({ file: this.#lostSegment }, "the log is complete again");
    }
    this.#lostSegment = loss?.file;
    this.warnings = problems.map((problem) => ({ check: "data directory", problem, advice: ADVICE }));
  }

  /** Returns the problem, if one remains. */
  #restore(file: Restorable): string[] {
    try {
      if (file.restore())
        this.#parts.logger.warn({ file: file.path }, "a file was deleted or truncated: wrote it again");
      return [];
    } catch (error) {
      return [`${file.path} cannot be checked or written again (${String(error)})`];
    }
  }
}
