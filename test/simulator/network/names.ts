import type { Random } from "../world/random.ts";
import { currentProcess, type World } from "../world/world.ts";

/** Host name prefix of the second cluster, whose nodes resolve the shared member names to these hosts. */
export const TWIN_PREFIX = "twin-";
/** Likewise for a copy of the cluster, which runs on snapshots of its disks. */
export const CLONE_PREFIX = "clone-";

/** Returns the prefix of the host's DNS zone; "" for the zone of the cluster under test. */
export function zoneOf(host: string): string {
  return [TWIN_PREFIX, CLONE_PREFIX].find((prefix) => host.startsWith(prefix)) ?? "";
}

/** Fraction of slow lookups that fail. */
const FAILURE_SHARE = 0.3;

/**
 * Simulates container IP addresses and DNS. Lookups can be slow, or return stale records after an address
 * changes.
 */
export class Names {
  readonly #world: World;
  readonly #random: Random;
  readonly #staleMsMax: number;
  readonly #ips = new Map<string, string>();
  /** Stale DNS records, keyed by the querying host and the queried host. */
  readonly #stale = new Map<string, { readonly ip: string; readonly untilMs: number }>();
  #allocated = 0;
  #slow = { delayMs: 0, untilMs: 0 };
  #settledAtMs = 0;

  constructor(world: World, random: Random, staleMsMax: number) {
    this.#world = world;
    this.#random = random;
    this.#staleMsMax = staleMsMax;
  }

  /** Whether every lookup is prompt and correct. */
  get isSettled(): boolean {
    return this.#world.nowMs >= this.#settledAtMs;
  }

  ipOf(host: string): string {
    const ip = this.#ips.get(host) ?? this.freeIp();
    this.#ips.set(host, ip);
    return ip;
  }

  freeIp(): string {
    this.#allocated += 1;
    return `10.0.${this.#allocated >> 8}.${this.#allocated & 255}`;
  }

  /** Replaces the IP in an address with the host that currently owns it, or with "unassigned". */
  route(address: string): string {
    return address.replace(
      /^10\.[\d.]+/,
      (ip) => [...this.#ips].find(([, own]) => own === ip)?.[0] ?? "unassigned",
    );
  }

  /** Gives a host another IP address. Each other host learns of it at a different time. */
  move(host: string, ip: string): void {
    const { nowMs } = this.#world;
    for (const resolver of this.#ips.keys()) {
      const untilMs = nowMs + this.#random.between(0, this.#staleMsMax);
      this.#stale.set(`${resolver} ${host}`, { ip: this.#record(resolver, host), untilMs });
      this.#settledAtMs = Math.max(this.#settledAtMs, untilMs);
    }
    this.#ips.set(host, ip);
  }

  slowDown(delayMs: number, forMs: number): void {
    this.#slow = { delayMs, untilMs: this.#world.nowMs + forMs };
    this.#settledAtMs = Math.max(this.#settledAtMs, this.#slow.untilMs + delayMs);
  }

  /** Resolves a name in the current process. */
  lookup(name: string): Promise<string[]> {
    const process = currentProcess();
    const ip = this.#record(process.host, zoneOf(process.host) + name);
    const isSlow = this.#world.nowMs < this.#slow.untilMs;
    return new Promise((resolve, reject) => {
      this.#world.after(isSlow ? this.#slow.delayMs : 1, process, "lookup", () => {
        if (isSlow && this.#random.chance(FAILURE_SHARE)) reject(new Error("EAI_AGAIN"));
        else resolve([ip]);
      });
    });
  }

  heal(): void {
    this.#stale.clear();
    this.#slow = { delayMs: 0, untilMs: 0 };
  }

  #record(resolver: string, host: string): string {
    const stale = this.#stale.get(`${resolver} ${host}`);
    return stale !== undefined && this.#world.nowMs < stale.untilMs ? stale.ip : this.ipOf(host);
  }
}
