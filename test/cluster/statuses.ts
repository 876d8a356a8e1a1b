import type { NodeStatus, Quorate } from "#sdk";

/** Milliseconds for which an idle connection is kept: longer than the polling interval. */
const KEPT_MS = 300;

/**
 * Queries node status. Consecutive queries share a connection, since a new one costs several times as much as
 * a query.
 */
export class Statuses implements AsyncDisposable {
  readonly #connect: (index: number) => Promise<Quorate>;
  /** Idle clients, by node and process. */
  readonly #kept = new Map<string, { readonly client: Quorate; readonly timer: NodeJS.Timeout }>();

  constructor(connect: (index: number) => Promise<Quorate>) {
    this.#connect = connect;
  }

  /** Returns the status of the node running as `pid`, or undefined if it does not respond. */
  async tryGet(index: number, endpoint: string, pid: number | undefined): Promise<NodeStatus | undefined> {
    const key = `${endpoint} ${pid}`;
    const client = this.#take(key) ?? (await this.#connect(index));
    const status = await client.status(endpoint).catch(() => undefined);
    if (status === undefined || this.#kept.has(key)) await client.close();
    else this.#kept.set(key, { client, timer: setTimeout(() => void this.#take(key)?.close(), KEPT_MS) });
    return status;
  }

  #take(key: string): Quorate | undefined {
    const kept = this.#kept.get(key);
    this.#kept.delete(key);
    clearTimeout(kept?.timer);
    return kept?.client;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#kept.keys()].map((key) => this.#take(key)?.close()));
  }
}
