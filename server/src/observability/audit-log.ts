import { appendFileSync } from "node:fs";
import { appendFile, open, rename, stat, truncate } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { Logger } from "pino";
import { bounds } from "../bounds.ts";
import { nextTurn } from "../node/next-turn.ts";
import { observabilityBounds } from "./bounds.ts";

const NEWLINE = 0x0a;

/** The size limits of the audit log. */
export interface AuditLogBounds {
  /** The file size at which the log is rotated, in bytes. */
  readonly fileBytesMax: number;
  /** The number of rotated files to keep. */
  readonly filesKept: number;
  /** Maximum number of bytes queued for writing. */
  readonly waitingBytesMax: number;
  /** Returns how many more bytes the log may take on its disk. Absent if it may fill the disk. */
  readonly spareBytes?: (() => number) | undefined;
}

/** The limits of a node's audit log. */
export const auditLogBounds: AuditLogBounds = {
  fileBytesMax: observabilityBounds.auditFileBytesMax,
  filesKept: bounds.auditFilesKept,
  waitingBytesMax: bounds.auditWaitingBytesMax,
};

/** Returns the paths that a log's rotated files have, oldest first. */
export function rotatedFiles(file: string): string[] {
  const { filesKept } = auditLogBounds;
  return Array.from({ length: filesKept }, (_, at) => `${file}.${filesKept - at}`);
}

/** The part of stdout that records are written to. */
export interface RecordStream {
  write(text: string, done: (error?: Error | null) => void): boolean;
  on(event: "error", listener: () => void): unknown;
}

/**
 * Writes records to a file, one JSON object per line, or to stdout for "-". The server never waits for this.
 * Records that cannot be written, because the disk is full or nobody reads stdout any more, are counted, and
 * the count is written as soon as possible.
 */
export class AuditLog {
  readonly #file: string;
  readonly #logger: Logger;
  readonly #bounds: AuditLogBounds;
  readonly #stdout: RecordStream;
  #lines: string[] = [];
  #waitingBytes = 0;
  #lost = 0;
  #writing: Promise<void> | undefined;
  /** Whether the file is known to end with a complete line. A previous process may have died mid-line. */
  #endsWithNewline = false;

  constructor(file: string, logger: Logger, limits: AuditLogBounds, stdout: RecordStream = process.stdout) {
    this.#stdout = stdout;
    // The failed write also reports the error. The listener only keeps it from crashing the process.
    if (file === "-") stdout.on("error", () => undefined);
    this.#file = file;
    this.#logger = logger;
    this.#bounds = limits;
  }

  /** The number of records lost since the last successful write. */
  get lost(): number {
    return this.#lost;
  }

  /** Creates the file, for programs that follow it. Never throws. */
  create(): void {
    try {
      if (this.#file !== "-") appendFileSync(this.#file, "", { mode: 0o600 });
    } catch {
      // The first record reports the problem.
    }
  }

  /** Queues a record for writing. Never throws. */
  append(record: object): void {
    const line = `${JSON.stringify(record)}\n`;
    if (this.#waitingBytes + line.length > this.#bounds.waitingBytesMax) {
      this.#lost += 1;
      return;
    }
    this.#lines.push(line);
    this.#waitingBytes += line.length;
    this.#writing ??= this.#writeOn().finally(() => {
      this.#writing = undefined;
    });
  }

  /** Resolves once all previously queued records have been written or lost. */
  async written(): Promise<void> {
    while (this.#writing !== undefined) await this.#writing;
  }

  /** Like `written`, but with a timeout for shutdown, since the disk or the reader of stdout may hang. */
  async close(): Promise<void> {
    const late = new Promise((resolve) => setTimeout(resolve, observabilityBounds.auditFlushMs));
    await Promise.race([this.written(), late]);
  }

  async #writeOn(): Promise<void> {
    // Records noted in the same turn are written together.
    await nextTurn();
    while (this.#lines.length > 0) {
      const lines = this.#lines;
      this.#lines = [];
      this.#waitingBytes = 0;
      const lost = this.#lost;
      try {
        const lossLine = lost === 0 ? "" : `${JSON.stringify({ time: new Date().toISOString(), lost })}\n`;
        await this.#write(lossLine + lines.join(""));
        this.#lost -= lost;
      } catch (err) {
        const place = this.#file === "-" ? "stdout" : this.#file;
        if (lost === 0) this.#logger.error({ err }, `audit records are lost: ${place} cannot be written`);
        this.#lost += lines.length;
      }
      if (this.#file !== "-") await sleep(observabilityBounds.auditPauseMs);
    }
  }

  async #write(text: string): Promise<void> {
    if (this.#file === "-") {
      await new Promise<void>((resolve, reject) => {
        this.#stdout.write(text, (error) => (error ? reject(error) : resolve()));
      });
      return;
    }
    if (!this.#endsWithNewline) await this.#removeTornLine();
    this.#endsWithNewline = true;
    const bytes = Buffer.byteLength(text);
    if (bytes > (this.#bounds.spareBytes?.() ?? bytes))
      throw new Error("the disk is nearly full, and the node needs the rest (--disk-space-min-bytes)");
    const size = await sizeOf(this.#file);
    try {
      await appendFile(this.#file, text, { mode: 0o600 });
    } catch (error) {
      // Truncate any partial write, so that later records do not follow a torn line. The whole batch counts
      // as lost.
      if (size > 0) await truncate(this.#file, size).catch(() => undefined);
      throw error;
    }
    if (size + bytes >= this.#bounds.fileBytesMax) await this.#rotate();
  }

  /** Truncates the file after its last complete line, and counts the partial record as lost. */
  async #removeTornLine(): Promise<void> {
    const size = await sizeOf(this.#file);
    if (size === 0) return;
    const file = await open(this.#file, "r+");
    try {
      // No record is longer than the queue.
      const from = Math.max(0, size - this.#bounds.waitingBytesMax);
      const end = Buffer.alloc(size - from);
      await file.read(end, 0, end.length, from);
      const intactBytes = from + end.lastIndexOf(NEWLINE) + 1;
      if (intactBytes === size) return;
      await file.truncate(intactBytes);
      this.#lost += 1;
    } finally {
      await file.close();
    }
  }

  /** Renames audit.log to audit.log.1, audit.log.1 to audit.log.2 and so on, and deletes the oldest file. */
  async #rotate(): Promise<void> {
    for (let number = this.#bounds.filesKept; number > 0; number -= 1) {
      const from = number === 1 ? this.#file : `${this.#file}.${number - 1}`;
      await rename(from, `${this.#file}.${number}`).catch((error: NodeJS.ErrnoException) => {
        if (error.code !== "ENOENT") throw error;
      });
    }
  }
}

/** Returns the file's size, or 0 if it does not exist. */
async function sizeOf(file: string): Promise<number> {
  try {
    return (await stat(file)).size;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return 0;
    throw error;
  }
}
