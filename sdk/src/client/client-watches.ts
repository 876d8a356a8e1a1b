import type { UnaryRunner } from "../calls/unary-runner.ts";
import type { WatchStarts } from "../connection/watch-starts.ts";
import { KvClient } from "../kv/kv-client.ts";
import type { CallBoundary } from "../rebuilt-cluster/call-boundary.ts";
import { type RelistedClient, RelistingWatch } from "../watch/relisting-watch.ts";
import type { WatchConnections } from "../watch/watch-connections.ts";
import type {
  RecipeWatchOptions,
  Watch,
  WatchEvent,
  WatcherOptions,
  WatchProgress,
} from "../watch/watch-event.ts";

/** The dependencies of {@link ClientWatches}. */
interface ClientWatchParts {
  readonly streams: WatchConnections;
  readonly starts: WatchStarts;
  readonly unary: UnaryRunner;
  readonly boundary: CallBoundary;
  readonly requestTimeoutMs: number;
}

/** Starts the watches of the application and of recipes. It accepts internal options, and validates none. */
export class ClientWatches {
  readonly #parts: ClientWatchParts;

  constructor(parts: ClientWatchParts) {
    this.#parts = parts;
  }

  /** Without the option `progress`, a watch delivers only events. */
  watch(path: string, options: RecipeWatchOptions & { readonly progress?: undefined }): Watch;
  watch(path: string, options: WatcherOptions): Watch<WatchEvent | WatchProgress>;
  watch(path: string, options: WatcherOptions): Watch<WatchEvent | WatchProgress> {
    const { streams } = this.#parts;
    // A contender handles the errors of the watch on its own entry. They are not those of a call.
    if (options.watchesOwnEntry) return streams.watch(path, options);
    const observed = this.#withStart(this.#withObserver(options));
    if (options.onCompacted === "relist") return new RelistingWatch(this.#relistedClient(), path, observed);
    return streams.watch(path, observed);
  }

  /** A watch from the present must start before the client's next write. */
  #withStart(options: WatcherOptions): WatcherOptions {
    if (options.fromRevision !== undefined || options.initial === true) return options;
    return { ...options, start: this.#parts.starts.add() };
  }

  /** A watch passes its error to the boundary, unless it may move to a rebuilt cluster. */
  #withObserver(options: WatcherOptions): WatcherOptions {
    const { boundary } = this.#parts;
    return options.mayMove ? options : { ...options, onEnd: (error) => boundary.observe(error) };
  }

  /** A relisting watch reads without the session, because watches outlive sessions. */
  #relistedClient(): RelistedClient {
    const { unary, streams, requestTimeoutMs } = this.#parts;
    const kv = new KvClient(unary);
    return {
      get: (path, options = {}) => kv.get(path, options),
      list: (path, options = {}) => kv.list(path, options),
      plainWatch: (path, options) => streams.watch(path, options),
      requestTimeoutMs,
    };
  }
}
