import { setTimeout as sleep } from "node:timers/promises";
import type { Store } from "./store.ts";

const base64 = (text: string): string => Buffer.from(text).toString("base64");

/** Modifies keys through the JSON gateway of any node that responds. */
export class Keys {
  readonly #urls: readonly string[];

  constructor(store: Store) {
    this.#urls = store.urls;
  }

  async put(values: Readonly<Record<string, string>>): Promise<void> {
    for (const [key, value] of Object.entries(values))
      await this.#post("/v3/kv/put", { key: base64(key), value: base64(value) });
  }

  async delete(key: string): Promise<void> {
    await this.#post("/v3/kv/deleterange", { key: base64(key) });
  }

  async #post(path: string, body: object): Promise<void> {
    for (let tried = 0; tried < 100; tried += 1) {
      for (const url of this.#urls) {
        const init = { method: "POST", body: JSON.stringify(body) };
        const response = await fetch(url + path, init).catch(() => undefined);
        if (response?.ok) return;
        // Both requests are idempotent, so retry when a node without a leader rejects them.
        if (response !== undefined && response.status < 500) throw new Error(await response.text());
      }
      await sleep(100);
    }
    throw new Error("no node of the store takes changes");
  }
}
