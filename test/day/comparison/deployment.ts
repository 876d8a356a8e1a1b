import { TcpProxy } from "#testing/network";
import type { LocalCluster } from "../../cluster/local-cluster.ts";
import { sleep, WAIT_TIMEOUT_MS } from "../../eventually.ts";
import { serverOf } from "../../promises/checkout.ts";
import { type ProxiedCluster, type Scope, startProxiedCluster } from "../../proxies/proxied-cluster.ts";
import { UserProgram } from "../user-program.ts";
import { UsageMeter } from "./usage-meter.ts";
import type { Figures } from "./verdict.ts";
import {
  CLIENTS,
  type ClientReport,
  type ClientSettings,
  MARKER,
  PREFIX,
  type Role,
  roles,
} from "./workload.ts";

/** One-way latency of the distant client: another continent. */
const DISTANT_MS = 75;
/** A watch that takes longer to deliver an event counts as stalled. */
const DELIVERY_MAX_MS = 15_000;
const POLL_MS = 100;
const WATCHES = roles.reduce((sum, role) => sum + CLIENTS[role], 0);
const patient = { requestTimeoutMs: WAIT_TIMEOUT_MS };

/** The nodes and clients of one release, with TLS and authentication, and nginx between them. */
export class Deployment {
  readonly cluster: LocalCluster;
  readonly #proxied: ProxiedCluster;
  readonly #programs = new Map<Role, UserProgram<ClientReport>>();
  /** The reports since the start of the current phase. */
  #reports: ClientReport[] = [];
  #stalledWatches = 0;

  private constructor(proxied: ProxiedCluster) {
    this.cluster = proxied.cluster;
    this.#proxied = proxied;
  }

  /** Starts a built checkout, and waits for the watches. Everything ends with `scope`. */
  static async start(checkout: string, ttlMs: number, scope: Scope): Promise<Deployment> {
    const proxied = await startProxiedCluster(
      { name: "nginx", hasTls: true, isCounted: true, server: serverOf(checkout) },
      scope,
    );
    const token = await enableAuthentication(proxied.cluster);
    const deployment = new Deployment(proxied);
    const distant = await Promise.all(proxied.endpoints.map((endpoint) => delayed(endpoint, scope)));
    for (const role of roles) {
      const endpoints = role === "distant" ? distant : proxied.endpoints;
      const settings: ClientSettings = {
        role,
        checkout,
        endpoints,
        ca: String(proxied.tls?.ca),
        token,
        ttlMs,
      };
      const program = new UserProgram<ClientReport>(
        "comparison/clients.ts",
        role,
        [JSON.stringify(settings)],
        (report) => deployment.#reports.push(report),
      );
      deployment.#programs.set(role, program);
      scope.onTestFinished(async () => {
        program.signal("SIGKILL");
        await program.ended;
      });
    }
    await deployment.#waitForWatches(0, WAIT_TIMEOUT_MS);
    return deployment;
  }

  /** The distinct reasons for failed calls and lost locks in the current phase. */
  get errors(): string[] {
    return [...new Set(this.#reports.flatMap((report) => ("reason" in report ? report.reason : [])))];
  }

  signal(role: Role, signal: NodeJS.Signals): void {
    this.#programs.get(role)?.signal(signal);
  }

  /** Sends every watch an event, and counts those that do not deliver it. */
  async #checkWatches(): Promise<void> {
    await using root = await this.cluster.connect({ ...patient, token: this.cluster.statusToken });
    await this.#waitForWatches((await root.put(MARKER, "")).revision, DELIVERY_MAX_MS);
  }

  async #waitForWatches(revision: number, timeoutMs: number): Promise<void> {
    const untilMs = performance.now() + timeoutMs;
    do {
      await sleep(POLL_MS);
      this.cluster.throwIfCrashed();
      for (const { name, pid, ended } of this.#programs.values()) {
        if (pid === undefined) throw new Error(`the program "${name}" has exited: ${(await ended).said}`);
      }
      const events = this.#reports.filter((each) => each.kind === "marker" && each.revision >= revision);
      this.#stalledWatches = WATCHES - events.length;
    } while (this.#stalledWatches > 0 && performance.now() < untilMs);
  }

  /** Measures while `phase` runs, and until every watch has delivered one more event. */
  async measure(phase: () => Promise<unknown>): Promise<Figures> {
    const { dials, bytes } = this.#proxied;
    this.#reports = [];
    const before = { term: await this.#term(), ...dials(), bytes: bytes() };
    using nodes = new UsageMeter(this.cluster.endpoints.map((_, index) => this.cluster.node(index)));
    using clients = new UsageMeter([...this.#programs.values()]);
    await phase();
    await this.#checkWatches();
    const count = (kind: ClientReport["kind"]): number =>
      this.#reports.filter((report) => report.kind === kind).length;
    return {
      elections: (await this.#term()) - before.term,
      "successful calls": count("successful calls"),
      "failed calls": count("failed calls"),
      "lost locks": count("lost locks"),
      "stalled watches": this.#stalledWatches,
      "dials by clients": dials().byClients - before.byClients,
      "dials by nginx": dials().byProxy - before.byProxy,
      "client traffic, KiB": (bytes() - before.bytes) / 1_024,
      "CPU of nodes, s": nodes.cpuSeconds,
      "CPU of clients, s": clients.cpuSeconds,
      "peak memory of nodes, MiB": nodes.peakMiB,
      "peak memory of clients, MiB": clients.peakMiB,
    };
  }

  async #term(): Promise<number> {
    return (await this.cluster.answer(await this.cluster.waitForLeader())).term;
  }
}

/** Returns the token of an ordinary user. */
async function enableAuthentication(cluster: LocalCluster): Promise<string> {
  await using anybody = await cluster.connect({ ...patient, session: false });
  cluster.statusToken = (await anybody.auth.enable()).token;
  await using root = await cluster.connect({ ...patient, token: cluster.statusToken });
  await root.put(MARKER, "");
  await root.auth.setRole("day", {
    rules: [{ rights: ["read", "watch", "write", "delete", "list"], path: PREFIX, recursive: true }],
  });
  await root.auth.setUser("day", ["day"]);
  return (await root.auth.createToken("day")).secret;
}

async function delayed(endpoint: string, scope: Scope): Promise<string> {
  const relay = await TcpProxy.open(Number(endpoint.split(":")[1]));
  scope.onTestFinished(() => relay.close());
  relay.disturb({ latencyMs: () => DISTANT_MS });
  return relay.address;
}
