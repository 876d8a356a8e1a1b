import { setTimeout as sleep } from "node:timers/promises";
import type { Store } from "./store.ts";

/** Milliseconds between two kills, and until a killed node is restarted. */
const EVERY_MS = 30_000;
const GONE_MS = 5_000;

/** Kills and restarts the store's current leader every 30 seconds until disposal. */
export class LeaderKills implements AsyncDisposable {
  count = 0;
  readonly #ending = new AbortController();
  readonly #loop: Promise<void>;

  constructor(store: Store) {
    this.#loop = this.#kill(store);
  }

  async #kill(store: Store): Promise<void> {
    const { signal } = this.#ending;
    while (!signal.aborted) {
      const killed = await store.killLeader();
      this.count += 1;
      await sleep(GONE_MS);
      store.system.launch(killed);
      await store.system.whole();
      await sleep(EVERY_MS - GONE_MS, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Stops killing, and leaves all nodes running. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#ending.abort();
    await this.#loop;
  }
}
