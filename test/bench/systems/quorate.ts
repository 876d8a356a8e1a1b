import { LocalCluster, type LocalClusterOptions } from "../../cluster/local-cluster.js";
import type { System } from "./system.js";

/** Three nodes built from this checkout. */
export class QuorateSystem implements System {
  readonly name = "quorate";
  readonly title = "Quorate";
  readonly cluster: LocalCluster;

  private constructor(cluster: LocalCluster) {
    this.cluster = cluster;
  }

  /** Speaks etcd's API, too, unless other options are given. */
  static async start(
    options: LocalClusterOptions = { etcd: true, flags: ["--log-level", "warn"] },
  ): Promise<QuorateSystem> {
    return new QuorateSystem(await LocalCluster.start(options));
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
    return { leader, revision: (await this.cluster.status(leader))?.revision ?? 0 };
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
    await this.cluster.waitForAgreement(60_000);
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.cluster[Symbol.asyncDispose]();
  }
}
