import { readFileSync } from "node:fs";
import { basename, resolve } from "node:path";
import { commandOf, sdkUrlOf } from "../../built-checkout.ts";
import { LocalCluster, type LocalClusterOptions } from "../../cluster/local-cluster.ts";
import { startSecuredQuorate } from "./secured-quorate.ts";
import type { Installed, Security, System } from "./system.ts";

const DEFAULTS: LocalClusterOptions = { etcd: true };

/**
 * Returns a baseline system that uses the server and SDK of another built checkout, and is named after its
 * folder.
 */
export function baseline(checkout: string): Installed {
  const program = commandOf(checkout, "quorate-server");
  const sdk = sdkUrlOf(checkout);
  return {
    name: "quorate",
    title: basename(checkout),
    version: JSON.parse(readFileSync(resolve(checkout, "package.json"), "utf8")).version,
    start: (security) => startQuorate(security, { ...DEFAULTS, program }, sdk),
    startSecured: () => startSecuredQuorate(resolve(checkout), sdk),
  };
}

/** Starts a cluster, which is open to everyone unless `security` is given. */
export async function startQuorate(security?: Security, options = DEFAULTS, sdk?: string): Promise<System> {
  if (security === undefined) return await QuorateSystem.start(options, sdk);
  const { ca, node, client, password } = security;
  const flags = ["--client-tls-cert", node.cert, "--client-tls-key", node.key, "--client-tls-ca", ca];
  const tls = { ca: readFileSync(ca), cert: readFileSync(client.cert), key: readFileSync(client.key) };
  const system = await QuorateSystem.start({ ...options, flags, tls }, sdk);
  try {
    if (password !== undefined) await enableAuth(system.cluster, password);
  } catch (error) {
    await system[Symbol.asyncDispose]();
    throw error;
  }
  return system;
}

async function enableAuth(cluster: LocalCluster, password: string): Promise<void> {
  await using anonymous = await cluster.connect({ session: false });
  const { user, token } = await anonymous.auth.enable();
  cluster.statusToken = token;
  await using root = await cluster.connect({ session: false, token });
  await root.auth.setPassword(user, password);
}

/** A three-node Quorate cluster, by default built from this checkout. */
export class QuorateSystem implements System {
  readonly name = "quorate";
  readonly title = "Quorate";
  readonly cluster: LocalCluster;
  readonly sdk: string | undefined;

  private constructor(cluster: LocalCluster, sdk: string | undefined) {
    this.sdk = sdk;
    this.cluster = cluster;
  }

  /** Starts the cluster. The default options also enable the etcd API. */
  static async start(options = DEFAULTS, sdk?: string): Promise<QuorateSystem> {
    return new QuorateSystem(await LocalCluster.start({ ...options, defaultTimeouts: true }), sdk);
  }

  get etcdEndpoints(): string[] {
    return this.cluster.etcdEndpoints;
  }

  get endpoints(): string[] {
    return this.cluster.endpoints;
  }

  get pids(): number[] {
    return this.endpoints.flatMap((_, i) => this.cluster.node(i).pid ?? []);
  }

  async status(): Promise<{ leader: number; revision: number }> {
    const leader = await this.cluster.waitForLeader();
    return { leader, revision: (await this.cluster.answer(leader)).revision };
  }

  async end(index: number, signal: "SIGKILL" | "SIGTERM"): Promise<void> {
    await (signal === "SIGKILL" ? this.cluster.kill(index) : this.cluster.shutDown(index));
  }

  signal(index: number, signal: "SIGSTOP" | "SIGCONT"): void {
    this.cluster.signal(index, signal);
  }

  launch(index: number): void {
    this.cluster.launch(index);
  }

  async whole(): Promise<void> {
    await this.cluster.waitForAgreement();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }
}
