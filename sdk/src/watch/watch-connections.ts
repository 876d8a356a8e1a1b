import { bounds } from "../bounds.ts";
import type { QuorateError } from "../errors/quorate-error.ts";
import { WatchConnection } from "./watch-connection.ts";
import type { WatcherOptions } from "./watch-event.ts";
import type { WatchParts } from "./watch-stream.ts";
import type { Watcher } from "./watcher.ts";

/**
 * Distributes the client's watches over streams. Those of locks have few and small events,
 * and stay apart from the application's, whose events would delay the notice of an acquisition or a loss. Each kind
 * has as many streams as the server's per-stream limit requires.
 */
export class WatchConnections {
  readonly #parts: WatchParts;
  readonly #connections: WatchConnection[] = [];
  #closed: QuorateError | undefined;

  constructor(parts: WatchParts) {
    this.#parts = parts;
  }

  watch(path: string, options: WatcherOptions): Watcher {
    const isForApplication = options.watchesOwnEntry !== true;
    return this.#withCapacity(isForApplication).watch(path, options);
  }

  /** Ends every watch with `reason`. */
  close(reason: QuorateError): void {
    this.#closed ??= reason;
    for (const connection of this.#connections) connection.close(reason);
  }

  #withCapacity(isForApplication: boolean): WatchConnection {
    const found = this.#connections.find(
      (each) => each.isForApplication === isForApplication && each.size < bounds.connectionWatchesMax,
    );
    if (found !== undefined) return found;
    const opened = new WatchConnection(this.#parts, isForApplication);
    if (this.#closed !== undefined) opened.close(this.#closed);
    this.#connections.push(opened);
    return opened;
  }
}
