import type { Logger } from "pino";
import type { Message, Raft } from "../../raft/index.ts";
import type { LogStore } from "../../storage/log/log-store.ts";
import { nodeBounds } from "../bounds.ts";
import type { Part } from "../part.ts";

/** Dependencies of {@link DataFiles}. */
export interface DataFilesParts {
  /** Set if the data is not meant to outlive the process. */
  readonly isVolatile: boolean;
  readonly log: Pick<LogStore, "loss">;
  /** `lostFile` throws if the file system cannot tell. */
  readonly state: { lostFile(): string | undefined; readonly flusher: { readonly durableIndex: number } };
  readonly raft: Pick<Raft, "status">;
  readonly logger: Pick<Logger, "error" | "info">;
}

/**
 * Notices that the next start would not find every acknowledged write, because of a file that `FileRepairs`
 * has not repaired. The node keeps running, because it may have the only copy of the data.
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
  /** The error with which the log or the state failed for lack of its files. */
  #failure: { readonly error: unknown } | undefined;

  constructor(parts: DataFilesParts) {
    this.#parts = parts;
  }

  get isLost(): boolean {
    return this.#condition === "lost";
  }

  /** @throws the error of a failed store once the files are back, because only a restart can reopen it. */
  tick(nowMs: number): void {
    if (nowMs < this.#nextMs) return;
    this.#nextMs = nowMs + nodeBounds.dataFilesIntervalMs;
    const found = this.#check();
    if (found === "unknown") return;
    if (found === "present") this.#resume();
    else if (this.#condition === "present") this.#condition = "suspected";
    else this.#lose(found.file);
  }

  /** Whether lost files explain a failure of the log or the state, such as that to make a segment. */
  explains(error: unknown): boolean {
    const found = this.#check();
    if (found === "unknown" || found === "present") return false;
    this.#failure ??= { error };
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
      const file = this.#parts.isVolatile
        ? undefined
        : (this.#parts.state.lostFile() ?? this.#neededSegment());
      return file === undefined ? "present" : { file };
    } catch {
      // An error is no evidence of a loss. If the disk has failed, the next write reports it.
      return "unknown";
    }
  }

  #neededSegment(): string | undefined {
    const { log, state, raft } = this.#parts;
    const loss = log.loss();
    if (loss?.lastIndex === undefined) return loss?.file;
    if (loss.lastIndex <= state.flusher.durableIndex) return undefined;
    // Entries that are not committed reach the state, or are replaced, only if this node keeps taking part.
    return loss.lastIndex <= raft.status().commitIndex ? loss.file : undefined;
  }

  #lose(file: string): void {
    if (this.isLost) return;
    this.#condition = "lost";
    this.#parts.logger.error(
      { file },
      "a file of the data directory was deleted, moved or replaced, or was truncated: this node acknowledges no writes. If it was moved, move it back. Otherwise run `quorate backup create FILE` before you stop this node, which may have the only copy. Then replace the member, or restore the backup: see `quorate runbook damaged-data-directory`",
    );
  }

  #resume(): void {
    if (this.#failure !== undefined) throw this.#failure.error;
    if (this.isLost) this.#parts.logger.info("the data directory is complete again: writes are accepted");
    this.#condition = "present";
    this.#isSuperseded = false;
  }
}
