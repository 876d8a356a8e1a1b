import { bounds } from "../bounds.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import type { QuorateError } from "../errors/quorate-error.js";
import type { ClientOptions } from "../options/options.js";
import { WatchConnection } from "./watch-connection.js";
import type { WatcherOptions } from "./watch-event.js";
import type { Watcher } from "./watcher.js";

/**
 * Distributes the client's watches over as many connections as the server's per-connection limit requires.
 */
export class WatchConnections {
  readonly #open: () => WatchConnection;
  readonly #watchesMax: number;
  readonly #connections: WatchConnection[] = [];
  #closed: QuorateError | undefined;

  /** `served` and `idleMs`: see {@link WatchConnection}. */
  constructor(
    pool: EndpointPool,
    options: ClientOptions,
    served: (endpoint: string) => void,
    idleMs: number,
    watchesMax = bounds.connectionWatchesMax,
  ) {
    this.#open = () => new WatchConnection(pool, options, served, idleMs);
    this.#watchesMax = watchesMax;
  }

  watch(path: string, options: WatcherOptions): Watcher {
    return this.#withCapacity().watch(path, options);
  }

  /** Ends every watch with `reason`. */
  close(reason: QuorateError): void {
    this.#closed ??= reason;
    for (const connection of this.#connections) connection.close(reason);
  }

  #withCapacity(): WatchConnection {
    const found = this.#connections.find(({ size }) => size < this.#watchesMax);
    if (found !== undefined) return found;
    const opened = this.#open();
    if (this.#closed !== undefined) opened.close(this.#closed);
    this.#connections.push(opened);
    return opened;
  }
}
