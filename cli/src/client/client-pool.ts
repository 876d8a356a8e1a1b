import type { Quorate } from "#sdk";

/** Clients shared between commands, one for each set of connection options. */
export class ClientPool implements AsyncDisposable {
  readonly #clients = new Map<string, Promise<Quorate>>();
  #connecting = new AbortController();

  /** Returns the pooled client for `key`. Opens a new one if there is none or its session has ended. */
  async take(key: string, open: (signal: AbortSignal) => Promise<Quorate>): Promise<Quorate> {
    const known = await this.#clients.get(key)?.catch(() => undefined);
    if (known !== undefined && known.state !== "expired" && known.state !== "closed") return known;
    known?.close().catch(() => undefined);
    const opened = open(this.#connecting.signal);
    this.#clients.set(key, opened);
    return opened;
  }

  /**
   * Closes all clients, including those still connecting: commands using them fail, and the next command gets
   * a new one.
   */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#connecting.abort();
    this.#connecting = new AbortController();
    const clients = [...this.#clients.values()];
    this.#clients.clear();
    await Promise.all(
      clients.map(async (client) => (await client).close()).map((closed) => closed.catch(() => {})),
    );
  }
}
