import { flagSchemas } from "#sdk/openfeature";
import { LocalCluster } from "../../cluster/local-cluster.ts";
import { PeerProxy } from "../../cluster/peer-proxy.ts";
import { eventually, sleep } from "../../eventually.ts";
import type { DayOptions } from "../day.ts";
import { addNode, backUpAndStop, formAnew, recoverFirst, restore } from "../restore.ts";
import { UserProgram } from "../user-program.ts";
import { type Round, schemas } from "./shop.ts";

const nodes = [0, 1, 2];

/**
 * Sends HTTP and gRPC requests between applications while their cluster fails and is repaired. Returns the
 * failed requests, and the defaults that were used in place of published values.
 */
export async function runTraffic(options: DayOptions): Promise<readonly string[]> {
  const { ttlMs } = options;
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  const links = () => Promise.all(nodes.map((index) => PeerProxy.start(cluster.node(index).clientPort)));
  const [backendLinks, callerLinks] = [await links(), await links()];
  await using shop = new Shop(cluster, backendLinks, callerLinks, options);
  const partition = async (
    cut: readonly PeerProxy[],
    isNoticed: (round: Round) => boolean,
  ): Promise<void> => {
    for (const link of cut) link.freeze();
    await Promise.all([sleep(3 * ttlMs), shop.until("the partition to show", isNoticed)]);
    for (const link of cut) link.open();
  };

  await shop.phase("start", async () => {
    await shop.publish();
    shop.startBackend();
    shop.startBackend();
    await shop.registered();
    await shop.restartCaller();
  });
  await shop.phase("outage, in which the caller restarts and a backend starts", async () => {
    await Promise.all(nodes.map((index) => cluster.kill(index)));
    await sleep(3 * ttlMs);
    shop.startBackend("late");
    await shop.restartCaller();
    await sleep(ttlMs);
    for (const index of nodes) cluster.launch(index);
  });
  await shop.phase("instances cut off", () => partition(backendLinks, ({ instances }) => instances === 0));
  await shop.phase("caller cut off", () => partition(callerLinks, ({ stale }) => stale));
  await shop.phase("restore-backup", async () => {
    const file = await backUpAndStop(cluster);
    await formAnew(cluster);
    await sleep(ttlMs);
    await restore(cluster, file);
    await shop.registered();
  });
  await shop.phase("quorum-lost", async () => {
    await Promise.all([cluster.kill(1), cluster.kill(2)]);
    await sleep(ttlMs);
    await cluster.shutDown(0);
    await recoverFirst(cluster);
    await addNode(cluster);
    await addNode(cluster);
    // The recovered registrations expire meanwhile.
    await sleep(2 * ttlMs);
  });
  return [...shop.findings];
}

/** Supervises the backends and their caller, which reach the cluster through separate links. */
class Shop implements AsyncDisposable {
  readonly findings = new Set<string>();
  readonly #cluster: LocalCluster;
  readonly #backendLinks: readonly PeerProxy[];
  readonly #callerLinks: readonly PeerProxy[];
  readonly #options: DayOptions;
  readonly #backends: UserProgram<Round>[] = [];
  #caller: UserProgram<Round> | undefined;
  #phase = "";
  #rounds: Round[] = [];

  constructor(
    cluster: LocalCluster,
    backendLinks: readonly PeerProxy[],
    callerLinks: readonly PeerProxy[],
    options: DayOptions,
  ) {
    this.#cluster = cluster;
    this.#backendLinks = backendLinks;
    this.#callerLinks = callerLinks;
    this.#options = options;
  }

  /** Runs a fault, and waits until the backends are registered and the caller receives publications. */
  async phase(name: string, fault: () => Promise<void>): Promise<void> {
    this.#phase = name;
    this.#rounds = [];
    await fault();
    await this.registered();
    await this.publish();
    await this.until(
      "the caller to be up to date",
      ({ values, instances, stale }) =>
        values.every((value) => value === name) && instances === this.#backends.length && !stale,
    );
    const failed = this.#rounds.flatMap(({ failures }) => failures).length;
    this.#options.say(`${name}: ${failed} of ${2 * this.#rounds.length} HTTP and gRPC requests failed`);
  }

  /** Publishes the name of the phase as the database URL and as the flag's value. */
  async publish(): Promise<void> {
    await using client = await this.#connect();
    await (await client.config("/config/shop", schemas)).publish({ database: { url: this.#phase } });
    const checkout = { state: "ENABLED", variants: { only: this.#phase }, defaultVariant: "only" } as const;
    await (await client.config("/flags/shop", flagSchemas)).publish({ flags: { flags: { checkout } } });
  }

  async registered(): Promise<void> {
    await using client = await this.#connect();
    const services = await client.cache("/services");
    await this.#eventually("all registrations", () => services.size === 2 * this.#backends.length);
  }

  /** Waits for a further round that meets the condition. */
  until(what: string, condition: (round: Round) => boolean): Promise<void> {
    const { length } = this.#rounds;
    return this.#eventually(what, () => this.#rounds.slice(length).some(condition));
  }

  startBackend(...args: string[]): void {
    this.#backends.push(this.#start("backend", this.#backendLinks, String(this.#options.ttlMs), ...args));
  }

  async restartCaller(): Promise<void> {
    this.#caller?.signal("SIGKILL");
    await this.#caller?.ended;
    this.#caller = this.#start("caller", this.#callerLinks, this.#cluster.dir);
    await this.until("the caller to start", () => true);
  }

  #connect() {
    const { timeoutMs } = this.#options;
    return this.#cluster.connect({ connectTimeoutMs: timeoutMs, requestTimeoutMs: timeoutMs });
  }

  async #eventually(what: string, condition: () => boolean): Promise<void> {
    // A watch looks for its own cluster for 30 seconds, whatever the TTL.
    await eventually(async () => condition(), what, this.#options.timeoutMs + 30_000).catch(
      (error: unknown) => {
        this.findings.add(`${this.#phase}: ${error}`);
      },
    );
  }

  #start(name: string, links: readonly PeerProxy[], ...args: string[]): UserProgram<Round> {
    const endpoints = links.map(({ port }) => `127.0.0.1:${port}`).join();
    const program = new UserProgram(`traffic/${name}.ts`, name, [endpoints, ...args], (round: Round) => {
      this.#rounds.push(round);
      for (const failure of round.failures) this.findings.add(`${this.#phase}: ${failure}`);
      if (round.values.includes("default")) this.findings.add(`${this.#phase}: the caller used a default`);
    });
    void program.ended.then(({ code, said }) => {
      if (code !== "SIGKILL") this.findings.add(`${name} ended with ${code}: ${said}`);
    });
    return program;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const program of [this.#caller, ...this.#backends]) {
      program?.signal("SIGKILL");
      await program?.ended;
    }
    for (const link of [...this.#backendLinks, ...this.#callerLinks]) link[Symbol.dispose]();
  }
}
