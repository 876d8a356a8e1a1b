import { connect, type NodeStatus, type Quorate, type TlsOptions } from "@quorate/sdk";

/** How long a connection is kept after an answer, in milliseconds: longer than between two polls. */
const KEPT_MS = 300;

/**
 * Asks nodes for their status. Questions that follow each other closely share a connection, since a new one
 * costs both sides several times as much as the answer.
 */
export class Statuses implements AsyncDisposable {
  readonly #tls: TlsOptions | undefined;
  /** Clients that nobody uses, by endpoint and process. */
  readonly #kept = new Map<string, { readonly client: Quorate; readonly timer: NodeJS.Timeout }>();

  constructor(tls: TlsOptions | undefined) {
    this.#tls = tls;
  }

  /** The status of the node at `endpoint`, whose process is `pid`; undefined when it does not answer. */
  async of(endpoint: string, pid: number | undefined): Promise<NodeStatus | undefined> {
    const key = `${endpoint} ${pid}`;
    const client = this.#take(key) ?? (await this.#connect(endpoint));
    const status = await client.status(endpoint).catch(() => undefined);
    if (status === undefined || this.#kept.has(key)) await client.close();
    else this.#kept.set(key, { client, timer: setTimeout(() => void this.#take(key)?.close(), KEPT_MS) });
    return status;
  }

  #connect(endpoint: string): Promise<Quorate> {
    const single = { session: false, followLeader: false, tls: this.#tls } as const;
    return connect(endpoint, { ...single, connectTimeoutMs: 15_000, requestTimeoutMs: 500 });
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
