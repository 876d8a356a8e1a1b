import { formatAddress, hostOf, portOf } from "#common/address";
import type { Lookup } from "./dialling.ts";

/** Replaces the host of `address` with an IP address. */
export function withHost(address: string, ip: string): string {
  return formatAddress({ host: ip, port: portOf(address) });
}

const codeOf = (error: unknown): unknown => (error instanceof Error && "code" in error ? error.code : error);

/** Whether a lookup failed because DNS responded that the name does not exist. */
export function isUnknownHost(error: unknown): boolean {
  return codeOf(error) === "ENOTFOUND";
}

/** Describes a failed lookup of the address's host. */
export function lookupProblem(address: string, error: unknown): string {
  const problem = isUnknownHost(error) ? "unknown host" : String(codeOf(error));
  return `the DNS lookup of ${hostOf(address)} failed: ${problem}`;
}

/**
 * The IP addresses to try for one peer address: where the peer was last seen, and the latest DNS result.
 *
 * A lookup has no deadline and never delays a dial. Its result is used whenever it arrives, and is kept until
 * another lookup succeeds. A stale address is harmless, because the handshake identifies the peer.
 */
export class DialTargets {
  readonly #address: string;
  readonly #lookup: Lookup | undefined;
  readonly #onLookup: () => void;
  #resolved: readonly string[];
  #seen: string | undefined;
  #isResolving = false;
  #lookupProblem: string | undefined;
  /** Describes the latest failure once its target has been replaced, which can happen during its dial. */
  #latestProblem = "";
  /** The latest problem of each target, starting with the one that failed longest ago. */
  readonly #failures = new Map<string, string>();

  /** `onLookup` is called when a lookup has succeeded or failed. */
  constructor(address: string, lookup: Lookup | undefined, onLookup: () => void) {
    this.#address = address;
    this.#lookup = lookup;
    this.#onLookup = onLookup;
    this.#resolved = lookup === undefined ? [address] : [];
  }

  get #all(): string[] {
    return [...new Set([...(this.#seen === undefined ? [] : [this.#seen]), ...this.#resolved])];
  }

  /** The target of the next dial; undefined while none is known. */
  get next(): string | undefined {
    const [oldest] = this.#failures.keys();
    return this.#all.find((target) => !this.#failures.has(target)) ?? oldest;
  }

  /** Why the peer is not reachable at this address; "" while nothing has failed. */
  get problem(): string {
    const problems = this.#all.flatMap((target) => {
      const problem = this.#failures.get(target);
      if (problem === undefined) return [];
      if (this.#lookup === undefined) return problem;
      return `${problem} (${this.#resolved.includes(target) ? "DNS returned" : "last seen at"} ${hostOf(target)})`;
    });
    if (this.#lookupProblem !== undefined) problems.unshift(this.#lookupProblem);
    else if (this.#resolved.length === 0)
      problems.unshift(`the DNS lookup of ${hostOf(this.#address)} has not finished`);
    return problems.join("; ") || this.#latestProblem;
  }

  /**
   * Makes this IP address the first to try, and returns its dial target. Returns undefined if the peer's
   * address is not a host name.
   */
  prefer(ip: string): string | undefined {
    if (this.#lookup === undefined) return undefined;
    this.#seen = withHost(this.#address, ip);
    this.#failures.delete(this.#seen);
    this.#prune();
    return this.#seen;
  }

  succeeded(): void {
    this.#failures.clear();
    this.#latestProblem = "";
  }

  failed(target: string, problem: string): void {
    this.#failures.delete(target);
    this.#failures.set(target, problem);
    this.#latestProblem = `${problem} (formerly at ${hostOf(target)})`;
    this.#prune();
  }

  /** Resolves the name again, unless a lookup is running. */
  async refresh(): Promise<void> {
    if (this.#lookup === undefined || this.#isResolving) return;
    this.#isResolving = true;
    try {
      this.#resolved = (await this.#lookup()).map((ip) => withHost(this.#address, ip));
      this.#lookupProblem = undefined;
      this.#prune();
    } catch (error) {
      this.#lookupProblem = lookupProblem(this.#address, error);
    }
    this.#isResolving = false;
    this.#onLookup();
  }

  #prune(): void {
    const all = this.#all;
    for (const target of this.#failures.keys()) if (!all.includes(target)) this.#failures.delete(target);
  }
}
