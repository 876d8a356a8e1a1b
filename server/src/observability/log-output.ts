import { constants, fstatSync, openSync, writeSync } from "node:fs";
import { isatty } from "node:tty";
import { observabilityBounds } from "./bounds.ts";

/** Milliseconds between attempts to write to a reader that is behind. Every new line is an attempt too. */
const RETRY_MS = 20;

/** Writes some of the bytes and returns their number. Throws EAGAIN instead of waiting for a reader. */
export type WriteBytes = (bytes: Buffer) => number;

/**
 * The destination of the log. It writes each line at once if it can, so that a crash loses none, but never
 * waits for the reader. Lines that cannot be written are buffered. Beyond `observabilityBounds.logWaitingBytesMax` the
 * oldest are dropped, because the newest explain an exit.
 */
export class LogOutput {
  /** Called when the output works again, with the number of lines that were dropped meanwhile. */
  onResumed = (_dropped: number): void => undefined;
  readonly #writeBytes: WriteBytes;
  /** The rest of the line that is being written. It is never dropped, so no line is torn. */
  #current: Buffer | undefined;
  readonly #waiting: string[] = [];
  #waitingBytes = 0;
  #dropped = 0;
  #unreported = 0;
  #retry: NodeJS.Timeout | undefined;

  constructor(writeBytes: WriteBytes) {
    this.#writeBytes = writeBytes;
  }

  /** The number of lines dropped since the process started. */
  get dropped(): number {
    return this.#dropped;
  }

  /** The number of lines dropped since the output last caught up. */
  get droppedInOutage(): number {
    return this.#unreported;
  }

  /** Never throws. */
  write(line: string): void {
    this.#waiting.push(line);
    this.#waitingBytes += Buffer.byteLength(line);
    this.#flush();
    while (this.#waitingBytes > observabilityBounds.logWaitingBytesMax) {
      this.#takeOldest();
      this.#dropped += 1;
      this.#unreported += 1;
    }
  }

  /** Blocks until the reader has taken the buffered lines, for at most `observabilityBounds.logExitWaitMs`. */
  flushBeforeExit(): void {
    const untilMs = performance.now() + observabilityBounds.logExitWaitMs;
    const neverNotified = new Int32Array(new SharedArrayBuffer(4));
    this.#flush();
    while (this.#retry !== undefined && performance.now() < untilMs) {
      Atomics.wait(neverNotified, 0, 0, RETRY_MS);
      this.#flush();
    }
  }

  #flush(): void {
    clearTimeout(this.#retry);
    this.#retry = undefined;
    try {
      while (this.#current !== undefined || this.#waiting.length > 0) {
        this.#current ??= Buffer.from(this.#takeOldest());
        const rest = this.#current.subarray(this.#writeBytes(this.#current));
        this.#current = rest.length > 0 ? rest : undefined;
      }
    } catch (error) {
      // After any other error, such as a full disk or a closed pipe, only the next line tries again.
      if (error instanceof Error && "code" in error && error.code === "EAGAIN")
        this.#retry = setTimeout(() => this.#flush(), RETRY_MS).unref();
      return;
    }
    const dropped = this.#unreported;
    this.#unreported = 0;
    if (dropped > 0) this.onResumed(dropped);
  }

  #takeOldest(): string {
    const line = this.#waiting.shift() ?? "";
    this.#waitingBytes -= Buffer.byteLength(line);
    return line;
  }
}

/** Returns the log output on stderr, which is flushed when the process exits. */
export function stderrOutput(): LogOutput {
  const descriptor = nonBlockingStderr();
  const output = new LogOutput((bytes) => writeSync(descriptor, bytes));
  process.prependListener("exit", () => output.flushBeforeExit());
  return output;
}

/**
 * Node.js makes a pipe or socket non-blocking when `process.stderr` is first used, except on Windows. It does
 * not do so for a terminal, and any process that shares a pipe can undo it. On Linux, opening these again
 * gives this process a mode of its own.
 */
function nonBlockingStderr(): number {
  const { fd } = process.stderr;
  if (process.platform !== "linux") return fd;
  try {
    if (!isatty(fd) && !fstatSync(fd).isFIFO()) return fd;
    return openSync(`/dev/fd/${fd}`, constants.O_WRONLY | constants.O_NONBLOCK | constants.O_NOCTTY);
  } catch {
    // It may belong to another user.
    return fd;
  }
}
