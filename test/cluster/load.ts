import { CompareFailed, OutcomeUnknown, type Quorate } from "#sdk";
import { sleep } from "../eventually.ts";

/** Pause between a client's increments. A shorter one would starve starting nodes of CPU. */
const PAUSE_MS = 40;

/** Runs clients that each increment their own counter sequentially until stopped. */
export class Load implements AsyncDisposable {
  readonly #clients: readonly Quorate[];
  readonly #running: Promise<void>[];
  readonly #acknowledged: number[];
  readonly #unknown: number[];
  #stopped = false;

  constructor(clients: readonly Quorate[]) {
    this.#clients = clients;
    this.#acknowledged = clients.map(() => 0);
    this.#unknown = clients.map(() => 0);
    this.#running = clients.map((client, i) => this.#run(client, i));
  }

  /** Increments acknowledged so far. */
  get count(): number {
    return this.#acknowledged.reduce((sum, count) => sum + count, 0);
  }

  async #run(client: Quorate, i: number): Promise<void> {
    const path = `/load/${i}`;
    while (!this.#stopped) {
      try {
        const entry = await client.get(path);
        const next = Number(entry?.text() ?? 0) + 1;
        await client.put(path, String(next), { ifModRevision: entry?.modRevision ?? 0 });
        this.#acknowledged[i] = (this.#acknowledged[i] ?? 0) + 1;
      } catch (error) {
        if (error instanceof OutcomeUnknown) this.#unknown[i] = (this.#unknown[i] ?? 0) + 1;
        else if (!(error instanceof CompareFailed)) throw error;
      }
      await sleep(PAUSE_MS);
    }
  }

  /**
   * Stops, and checks that each counter holds every acknowledged increment and none that was not requested.
   */
  async stopAndVerify(): Promise<void> {
    this.#stopped = true;
    await Promise.all(this.#running);
    for (const [i, client] of this.#clients.entries()) {
      const counted = Number((await client.get(`/load/${i}`))?.text() ?? 0);
      const least = this.#acknowledged[i] ?? 0;
      const most = least + (this.#unknown[i] ?? 0);
      if (counted < least || counted > most) {
        throw new Error(
          `counter ${i} stands at ${counted}, acknowledged were ${least}, unknown ${most - least}`,
        );
      }
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stopped = true;
    await Promise.allSettled(this.#running);
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}
