import { setTimeout as sleep } from "node:timers/promises";
import { eventually } from "../../../eventually.ts";
import { must } from "../checks.ts";
import { type Api, ApiError, type List } from "./api.ts";
import { configMap, configMaps } from "./objects.ts";

const NAMESPACE = "default";
/** The pause between object creations, in milliseconds. */
const PAUSE_MS = 50;

/** Creates objects continuously, and records those that the API server acknowledged. */
export class Journal {
  readonly #api: Api;
  readonly #made = new Set<string>();
  readonly #seen: { readonly name: string; readonly revision: number }[] = [];
  readonly #stopWatching: () => void;
  readonly #loop: Promise<void>;
  #isEnding = false;

  private constructor(api: Api, revision: string) {
    this.#api = api;
    this.#stopWatching = api.follow(configMaps(NAMESPACE), revision, ({ type, object }) => {
      const { name, resourceVersion } = object.metadata;
      if (type === "ADDED" && name.startsWith("entry-"))
        this.#seen.push({ name, revision: Number(resourceVersion) });
    });
    this.#loop = this.#write();
    // The loop's error is handled in `end`.
    this.#loop.catch(() => undefined);
  }

  static async begin(api: Api): Promise<Journal> {
    const { metadata } = await api.insist<List>("GET", configMaps(NAMESPACE));
    return new Journal(api, metadata.resourceVersion);
  }

  async #write(): Promise<void> {
    for (let i = 0; !this.#isEnding; i += 1) {
      const name = `entry-${i}`;
      try {
        await this.#api.call("POST", configMaps(NAMESPACE), configMap(name, { n: `${i}` }));
        this.#made.add(name);
      } catch (error) {
        // A create with an unknown outcome is not recorded.
        if (error instanceof ApiError && error.status < 500 && error.status !== 429) throw error;
      }
      await sleep(PAUSE_MS);
    }
  }

  /**
   * Stops writing, and checks that every created object exists and was watched once, in order. Resolves with
   * their number.
   */
  async end(): Promise<number> {
    this.#isEnding = true;
    await this.#loop;
    const { items } = await this.#api.insist<List>("GET", configMaps(NAMESPACE));
    const there = new Set(items.map(({ metadata }) => metadata.name));
    const lost = [...this.#made].filter((name) => !there.has(name));
    must(
      lost.length === 0,
      `${lost.length} of ${this.#made.size} objects are lost, ${lost.slice(0, 5)} among them`,
    );
    const isSeen = (): boolean => {
      const seen = new Set(this.#seen.map(({ name }) => name));
      return [...this.#made].every((name) => seen.has(name));
    };
    await eventually(isSeen, "the watch to tell of every object").finally(this.#stopWatching);
    must(
      this.#seen.every(({ revision }, i) => revision > (this.#seen[i - 1]?.revision ?? 0)),
      "the watch told of an object twice, or in another order",
    );
    return this.#made.size;
  }
}
