import type { HardState, LogEntry, LogPosition } from "../../../server/src/raft/index.ts";
import { lookAt } from "../../../server/src/storage/log/group.ts";
import { readRecords } from "../../../server/src/storage/log/log-record.ts";

/** Callbacks for parts of a log that become durable. */
export interface LogObserver {
  onLogWrite?: ((hardState: HardState | undefined, entries: readonly LogEntry[]) => void) | undefined;
  onLogReset?: ((position: LogPosition) => void) | undefined;
  onLogCut?: ((start: LogPosition) => void) | undefined;
}

/**
 * Decodes log writes as they become durable. Each group of records is reported once, even if it is rewritten.
 */
export class LogTap {
  readonly #observer: LogObserver;
  #salt = "";
  #sequence = 0;

  constructor(observer: LogObserver) {
    this.#observer = observer;
  }

  /** Called when a write to a log file becomes durable. */
  durable(written: Uint8Array): void {
    const bytes = Buffer.from(written.buffer, written.byteOffset, written.length);
    const found = bytes.length === 0 ? undefined : lookAt(bytes, 0);
    if (found?.kind !== "group") return;
    const { salt, sequence } = found.header;
    if (salt === this.#salt && sequence <= this.#sequence) return;
    this.#salt = salt;
    this.#sequence = sequence;
    this.#tell(found.body);
  }

  #tell(body: Buffer): void {
    let hardState: HardState | undefined;
    const entries: LogEntry[] = [];
    for (const record of readRecords(body)) {
      if (record.kind === "hardState") hardState = record.hardState;
      // Copy the data, because a fault may later corrupt the file's bytes.
      if (record.kind === "entry") entries.push({ ...record.entry, data: new Uint8Array(record.entry.data) });
      if (record.kind === "cut") this.#observer.onLogCut?.(record.start);
      if (record.kind === "checkpoint" && record.isReset)
        this.#observer.onLogReset?.(record.checkpoint.start);
    }
    if (hardState !== undefined || entries.length > 0) this.#observer.onLogWrite?.(hardState, entries);
  }
}
