import type { Driver } from "../drivers/driver.ts";
import { etcdDriver } from "../drivers/etcd.ts";
import { quorateDriver } from "../drivers/quorate.ts";
import { zookeeperDriver } from "../drivers/zookeeper.ts";
import { KEYS } from "../load/scenario.ts";
import type { Installed, System, SystemName } from "../systems/system.ts";

const drivers: Readonly<Record<SystemName, Driver>> = {
  quorate: quorateDriver,
  etcd: etcdDriver,
  zookeeper: zookeeperDriver,
};

/** A system under comparison, preloaded with the keys that the cases read. */
export class Contender implements AsyncDisposable {
  /** The cases that the system can run. */
  readonly ways: Driver["ways"];
  readonly #driver: Driver;
  readonly #start: (() => Promise<System>) | undefined;
  readonly #dir: string;
  #started: System | undefined;

  /** `dir` is the directory for the driver's files. */
  constructor(installed: Installed, dir: string, isSecured: boolean) {
    this.#start = isSecured ? installed.startSecured : () => installed.start();
    this.#driver = drivers[installed.name];
    this.ways = this.#start === undefined ? {} : this.#driver.ways;
    this.#dir = dir;
  }

  /**
   * Returns the running system, starting a new one if necessary. Preloading all keys also warms it up
   * slightly.
   */
  async system(isFilled: boolean): Promise<System> {
    if (this.#started !== undefined) return this.#started;
    if (this.#start === undefined) throw new Error("the benchmark cannot secure this system");
    const system = await this.#start();
    this.#started = system;
    const { endpoints, access } = system;
    const leader = endpoints[(await system.status()).leader] ?? "";
    await this.#driver.prepare({ endpoints, leader, access }, isFilled ? KEYS : 1, this.#dir);
    return system;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    const started = this.#started;
    this.#started = undefined;
    await started?.[Symbol.asyncDispose]();
  }
}
