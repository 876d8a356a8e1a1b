import { type Quorate, QuorateError, type Watch, type WatchEvent, type WatchOptions } from "@quorate/sdk";

/** Runs a watch on a dedicated client and records its events. */
export class Observer implements AsyncDisposable {
  readonly events: WatchEvent[] = [];
  /** Why the watch ended; undefined while it is open, or when it was stopped. */
  error: QuorateError | undefined;
  readonly #client: Quorate;
  readonly #watch: Watch;
  readonly #finished: Promise<void>;

  constructor(client: Quorate, path: string, options: WatchOptions) {
    this.#client = client;
    this.#watch = client.watch(path, options);
    this.#finished = this.#collect();
  }

  async #collect(): Promise<void> {
    try {
      for await (const event of this.#watch) this.events.push(event);
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      this.error = error;
    }
  }

  /** The revision of the last event; 0 before the first. */
  get revision(): number {
    return this.events.at(-1)?.revision ?? 0;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#watch.return();
    await this.#finished;
    await this.#client.close();
  }
}
