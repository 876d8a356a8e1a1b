import type { Process } from "../world/process.ts";

/** The Watch RPC, on which the server pushes messages without waiting for requests. */
const PUSHED = "/quorate.v1.WatchService/Watch";

/**
 * Clients that pause before each message of their watches, so that messages pile up at the server. Their
 * other calls are unaffected.
 */
export class SlowReaders {
  readonly #pausesMs = new Map<Process, number>();

  /** Makes the process pause before each message, until the returned function is called. */
  slowDown(process: Process, pauseMs: number): () => void {
    this.#pausesMs.set(process, pauseMs);
    return () => this.#pausesMs.delete(process);
  }

  has(process: Process): boolean {
    return this.#pausesMs.has(process);
  }

  /** Returns how many milliseconds to pause before reading a call's next message, or 0 for no pause. */
  pauseMs(process: Process, path: string): number {
    return path === PUSHED ? (this.#pausesMs.get(process) ?? 0) : 0;
  }

  /** Ends all pauses. */
  heal(): void {
    this.#pausesMs.clear();
  }
}
