import { SessionExpired } from "../errors/quorate-error.ts";
import type { ListOptions, ReadOptions } from "../kv/options.ts";
import type { GetOutcome, Listing } from "../kv/outcome.ts";
import type { ConditionClient } from "../recipes/barriers/until.ts";
import type { SessionSuccession } from "../session/session-succession.ts";
import type { RecipeWatchOptions, Watch } from "../watch/watch-event.ts";
import type { ClientWatches } from "./client-watches.ts";

/** Reads that fail with SessionExpired if the session that carries them expires. */
interface RoutedReads {
  read(path: string, options: ReadOptions): Promise<GetOutcome>;
  list(path: string, options: ListOptions): Promise<Listing>;
}

/** The reads and watches of recipes that own nothing, and so continue when a session expires. */
export class CrossSessionReads implements ConditionClient {
  readonly #routes: RoutedReads;
  readonly #sessions: SessionSuccession | undefined;
  readonly #watches: ClientWatches;

  /** `sessions` is undefined for a client without a session. */
  constructor(routes: RoutedReads, sessions: SessionSuccession | undefined, watches: ClientWatches) {
    this.#routes = routes;
    this.#sessions = sessions;
    this.#watches = watches;
  }

  read(path: string, options: ReadOptions): Promise<GetOutcome> {
    return this.#retryAfterExpiry(() => this.#routes.read(path, options));
  }

  list(path: string, options: ListOptions = {}): Promise<Listing> {
    return this.#retryAfterExpiry(() => this.#routes.list(path, options));
  }

  watch(path: string, options: RecipeWatchOptions = {}): Watch {
    return this.#watches.watch(path, options);
  }

  /** Repeats a read whose session has expired, provided that another session replaces it. */
  async #retryAfterExpiry<Result>(read: () => Promise<Result>): Promise<Result> {
    const sessions = this.#sessions;
    for (;;) {
      const session = sessions?.current;
      try {
        return await read();
      } catch (error) {
        const isReplaced = sessions?.isReopening === true || sessions?.current !== session;
        if (!(error instanceof SessionExpired && isReplaced)) throw error;
      }
    }
  }
}
