import type { Logger } from "pino";
import type { StateMachine } from "../../state-machine/index.ts";
import { CorruptData } from "../../storage/errors.ts";
import type { Restorable } from "../../storage/kept-file.ts";
import type { LogStore } from "../../storage/log/log-store.ts";
import type { LogLoss } from "../../storage/log/segment-writer.ts";
import { nodeBounds } from "../bounds.ts";
import type { Part } from "../part.ts";
import type { LogQueue } from "./log-queue.ts";

/** Dependencies of {@link FileRepairs}. */
export interface FileRepairsParts {
  /** Set if the data is not meant to outlive the process. */
  readonly isVolatile: boolean;
  readonly log: Pick<LogStore, "loss" | "lastIndex" | "rescue">;
  readonly logQueue: Pick<LogQueue, "leaveLostSegment">;
  readonly state: {
    lostFile(): string | undefined;
    readonly machine: Pick<StateMachine, "appliedIndex" | "isApplied">;
    readonly flusher: { readonly durableIndex: number };
  };
  readonly restorable: readonly Restorable[];
  readonly logger: Pick<Logger, "info" | "warn" | "error">;
}

/** A file that is not repaired yet, in the form of the production checklist. */
export interface FileWarning {
  readonly check: "data directory";
  readonly problem: string;
  readonly advice: string;
}

const RUNBOOK = "see `quorate runbook damaged-data-directory`";
const ADVICE = `keep the node running until this warning ends; ${RUNBOOK}`;
const COMPLETE = "the log is complete again";

/**
 * Repairs the data directory of a running node. A small file is written again. A lost segment of the log is
 * left behind: the log continues in a new one, and is cut past the lost one once the state has its entries.
 *
 * Invariants:
 * - Once the log is reported as complete, or the node has stopped without an error, every entry is in the state
 *   or in a segment that the next start finds.
 * - Nothing is repaired while the state file is lost. The directory may then have been moved, or its path may
 *   belong to another node.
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
    const { log, logQueue } = this.#parts;
    const loss = this.#inspect();
    // Also while the current segment is lost: the cut closes older ones, whose space a new one may need.
    this.lostIndex = loss === undefined ? 0 : (loss.lastIndex ?? log.lastIndex());
    if (loss !== undefined && loss.lastIndex === undefined) logQueue.leaveLostSegment();
  }

  /**
   * Repairs what the next start needs. Call it when the log is idle, and before the state is closed. Returns
   * the error with which the node must exit, if it cannot start again.
   */
  finish(): CorruptData | undefined {
    const { log, state, logger } = this.#parts;
    const loss = this.#inspect();
    if (loss === undefined) return undefined;
    const { file } = loss;
    const { durableIndex } = state.flusher;
    const failure = (why: string): CorruptData =>
      new CorruptData(
        `the log needs ${file}, which is lost, so this node will not start again (${why}): ${RUNBOOK}`,
      );
    try {
      const destroyed = log.rescue(durableIndex);
      // Closing the state writes what is applied, unless an entry is partly applied.
      if (destroyed > (state.machine.isApplied ? state.machine.appliedIndex : durableIndex))
        return failure(`the state lacks entry ${destroyed}`);
    } catch (error) {
      return failure(String(error));
    }
    logger.info({ file }, COMPLETE);
    return undefined;
  }

  /** Writes small files again, and reports what is lost. Returns the log's loss, if it may be repaired. */
  #inspect(): LogLoss | undefined {
    const { isVolatile, log, state, restorable, logger } = this.#parts;
    if (isVolatile) return undefined;
    let loss: LogLoss | undefined;
    try {
      if (state.lostFile() !== undefined) {
        this.warnings = [];
        return undefined;
      }
      loss = log.loss();
    } catch {
      // An error is no evidence of a loss. If the disk has failed, the next write reports it.
      return undefined;
    }
    const problems = restorable.flatMap((file) => this.#restore(file));
    for (const problem of problems) {
      if (!this.warnings.some((each) => each.problem === problem)) logger.error(`${problem}: ${ADVICE}`);
    }
    if (loss !== undefined) {
      const { file } = loss;
      if (file === this.#lostSegment) problems.push(`the log still needs ${file}, which is lost`);
      else logger.warn({ file }, "a segment of the log was deleted or truncated: repairing the log");
    } else if (this.#lostSegment !== undefined) {
      logger.info({ file: this.#lostSegment }, COMPLETE);
    }
    this.#lostSegment = loss?.file;
    this.warnings = problems.map((problem) => ({ check: "data directory", problem, advice: ADVICE }));
    return loss;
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
