import type { Driver } from "../drivers/driver.js";
import { etcdDriver } from "../drivers/etcd.js";
import { quorateDriver } from "../drivers/quorate.js";
import { zookeeperDriver } from "../drivers/zookeeper.js";
import { KEYS } from "../load/scenario.js";
import type { Installed, System, SystemName } from "../systems/system.js";

const drivers: Readonly<Record<SystemName, Driver>> = {
  quorate: quorateDriver,
  etcd: etcdDriver,
  zookeeper: zookeeperDriver,
};

/** A system in the comparison, holding the keys that the cases read. */
export class Contender implements AsyncDisposable {
  readonly driver: Driver;
  readonly #installed: Installed;
  readonly #dir: string;
  #started: System | undefined;

  /** `dir` is for files of the driver. */
  constructor(installed: Installed, dir: string) {
    this.#installed = installed;
    this.driver = drivers[installed.name];
    this.#dir = dir;
  }

  /** The running system, or a new one after disposal. Filling it with all keys warms it up a little. */
  async system(isFilled: boolean): Promise<System> {
    if (this.#started !== undefined) return this.#started;
    const system = await this.#installed.start();
    this.#started = system;
    const { endpoints } = system;
    const leader = endpoints[(await system.status()).leader] ?? "";
    await this.driver.prepare({ endpoints, leader }, isFilled ? KEYS : 1, this.#dir);
    return system;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const started = this.#started;
    this.#started = undefined;
    await started?.[Symbol.asyncDispose]();
  }
}
