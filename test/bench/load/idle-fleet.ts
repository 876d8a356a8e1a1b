import type { Quorate } from "#sdk";
import { eventually } from "../../eventually.ts";
import { forEach } from "./loop.ts";

const CONNECTING = 4;
const KEY = "/bench/idle/key";
/** The number of elections, as in etcd-idle.go. */
const ELECTIONS = 10;

/** SDK clients that only wait: some watch one key, and the others are candidates in a few elections. */
export class IdleFleet implements AsyncDisposable {
  readonly #clients: Quorate[] = [];
  /** The latest revision that each watcher has seen. */
  readonly #seen = new Map<Quorate, number>();
  readonly #failures: unknown[] = [];
  #candidates = 0;
  #leaders = 0;

  /** Connects the clients a few at a time, and waits until they are served. By default, half watch. */
  async start(count: number, connect: () => Promise<Quorate>, watchEvery = 2): Promise<void> {
    await forEach([...Array(count).keys()], CONNECTING, async (index) => {
      const client = await connect();
      this.#clients.push(client);
      this.#mustLast(client.sessionSignal);
      if (index === 0) await client.put(KEY, "");
      const waiting = index % watchEvery === 0 ? this.#watch(client) : this.#campaign(client);
      waiting.catch((error: unknown) => this.#failures.push(error));
      await eventually(() => this.#seen.get(client) !== 0 || this.#failures.length > 0, "a watch to start");
    });
    await this.verify();
  }

  /** Throws if a client has lost anything, an election has no leader, or a watcher misses a new event. */
  async verify(): Promise<void> {
    const [writer] = this.#clients;
    if (writer === undefined) throw new Error("the fleet has no clients");
    const { revision } = await writer.put(KEY, "");
    await eventually(() => {
      const { length, 0: first } = this.#failures;
      if (length > 0) throw new Error(`idle clients had ${length} failures; the first: ${String(first)}`);
      const isElected = this.#leaders === Math.min(ELECTIONS, this.#candidates);
      return isElected && [...this.#seen.values()].every((seen) => seen >= revision);
    }, "a leader in each election, and an event at each watcher");
  }

  async #watch(client: Quorate): Promise<void> {
    this.#seen.set(client, 0);
    for await (const { revision } of client.watch(KEY, { initial: true })) this.#seen.set(client, revision);
  }

  async #campaign(client: Quorate): Promise<void> {
    const { signal } = await client.campaign(`/bench/idle/election-${this.#candidates++ % ELECTIONS}`, "");
    this.#leaders += 1;
    this.#mustLast(signal);
  }

  #mustLast(signal: AbortSignal): void {
    signal.addEventListener("abort", () => this.#failures.push(signal.reason));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()));
  }
}
