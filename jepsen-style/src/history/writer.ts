import { once } from "node:events";
import { createWriteStream, type WriteStream } from "node:fs";
import type { HistoryEvent } from "./event.ts";
import { MachineClock } from "./machine-clock.ts";

/**
 * Writes a history file. The order of `append` calls is the order of events; times are nanoseconds since it
 * began.
 */
export class HistoryWriter {
  readonly #stream: WriteStream;
  readonly #clock = new MachineClock();
  #isEmpty = true;
  /** The path of the file. */
  readonly path: string;

  constructor(path: string) {
    this.path = path;
    this.#stream = createWriteStream(path);
  }

  /** Nanoseconds since the history began. */
  get elapsedNs(): number {
    return this.#clock.elapsedNs;
  }

  /** Appends an event with the current timestamp. */
  append(event: Omit<HistoryEvent, "time">): void {
    const clock = this.#isEmpty ? this.#clock.description : undefined;
    this.#isEmpty = false;
    this.#stream.write(`${JSON.stringify({ ...event, time: this.elapsedNs, clock })}\n`);
  }

  /** Flushes and closes the file. */
  async close(): Promise<void> {
    this.#stream.end();
    await once(this.#stream, "close");
  }
}
