import { installedEtcd } from "../../bench/systems/etcd.ts";
import { QuorateSystem } from "../../bench/systems/quorate.ts";
import type { System } from "../../bench/systems/system.ts";

export type StoreName = "quorate" | "etcd";

/** Three nodes that serve etcd's API, on free ports of this machine. */
export class Store implements AsyncDisposable {
  /** Each node's etcd API address, as `host:port`. */
  readonly endpoints: readonly string[];
  readonly system: System;

  private constructor(system: System, endpoints: readonly string[]) {
    this.system = system;
    this.endpoints = endpoints;
  }

  /** @throws Error if `name` is etcd and etcd is not installed. */
  static async start(name: StoreName): Promise<Store> {
    if (name === "etcd") {
      const system = await (await installedEtcd()).start();
      return new Store(system, system.endpoints);
    }
    const system = await QuorateSystem.start();
    return new Store(system, system.etcdEndpoints);
  }

  get urls(): string[] {
    return this.endpoints.map((endpoint) => `http://${endpoint}`);
  }

  /** Kills the leader with SIGKILL and returns its index. */
  async killLeader(): Promise<number> {
    const { leader } = await this.system.status();
    await this.system.end(leader, "SIGKILL");
    return leader;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.system[Symbol.asyncDispose]();
  }
}
