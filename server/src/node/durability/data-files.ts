import type { Logger } from "pino";
import { bounds } from "../../bounds.js";
import type { Message, Raft } from "../../raft/index.js";
import type { Part } from "../part.js";

/** Dependencies of {@link DataFiles}. */
export interface DataFilesParts {
  /** The log and the state. `lostFile` throws if the file system cannot tell. */
  readonly stores: readonly { lostFile(): string | undefined }[];
  readonly raft: Pick<Raft, "status">;
  readonly logger: Pick<Logger, "error" | "info">;
}

/**
 * Notices that the log or the state file is no longer where the next start will look for it. The node keeps
 * running, because it may have the only copy of the data.
 *
 * Invariant: while `isLost`, this node neither proposes nor acknowledges a command, a configuration or a
 * snapshot. It still votes and confirms reads, so that a backup works even if all members lose their files.
 */
export class DataFiles implements Part {
  readonly #parts: DataFilesParts;
  #nextMs = 0;
  /** A file is `suspected` after one check, and `lost` if the next does not find it either. */
  #condition: "present" | "suspected" | "lost" = "present";
  /**
   * Whether the others have committed entries without this node, so that no backup needs it. It then stops
   * responding, or the leader would send it the same entries and snapshots forever.
   */
  #isSuperseded = false;
  /** The error with which the log failed for lack of its files. */
  #logFailure: { readonly error: unknown } | undefined;

  constructor(parts: DataFilesParts) {
    this.#parts = parts;
  }

  get isLost(): boolean {
    return this.#condition === "lost";
  }

  /** @throws the error of a failed log once the files are back, because only a restart can reopen it. */
  tick(nowMs: number): void {
    if (nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + bounds.dataFilesIntervalMs;
    const found = this.#check();
    if (found === "unknown") return;
    if (found === "present") this.#resume();
    else if (this.#condition === "present") this.#condition = "suspected";
    else this.#lose(found.file);
  }

  /** Whether lost files explain a failed write of the log, such as that of a new segment. */
  explains(error: unknown): boolean {
    const found = this.#check();
    if (found === "unknown" || found === "present") return false;
    this.#logFailure = { error };
    this.#lose(found.file);
    return true;
  }

  /** Returns the part of a peer's message that Raft may receive, if any. */
  admitted(message: Message): Message | undefined {
    if (!this.isLost) return message;
    if (this.#isSuperseded) return undefined;
    if (message.kind !== "appendEntries") return message;
    this.#isSuperseded = message.commitIndex > this.#parts.raft.status().lastIndex;
    // A new leader serves no reads until its empty entry is committed.
    const firstWrite = message.entries.findIndex(({ kind }) => kind !== "noop");
    if (firstWrite === -1) return message;
    return firstWrite === 0 ? undefined : { ...message, entries: message.entries.slice(0, firstWrite) };
  }

  /** Whether a snapshot may be received. */
  admitsSnapshot(): boolean {
    this.#isSuperseded = this.isLost;
    return !this.isLost;
  }

  #check(): "present" | "unknown" | { readonly file: string } {
    try {
      const file = this.#parts.stores.map((store) => store.lostFile()).find((lost) => lost !== undefined);
      return file === undefined ? "present" : { file };
    } catch {
      // An error is no evidence of a loss. If the disk has failed, the next write reports it.
      return "unknown";
    }
  }

  #lose(file: string): void {
    if (this.isLost) return;
    this.#condition = "lost";
    this.#parts.logger.error(
      { file },
      "a file of the data directory was deleted, moved or replaced: this node acknowledges no writes. If it was moved, move it back. Otherwise run `quorate backup create FILE` before you stop this node, which may have the only copy. Then replace the member, or restore the backup: see `quorate runbook damaged-data-directory`",
    );
  }

  #resume(): void {
    if (this.#logFailure !== undefined) throw this.#logFailure.error;
    if (this.isLost) this.#parts.logger.info("the data directory is complete again: writes are accepted");
    this.#condition = "present";
    this.#isSuperseded = false;
  }
}
