import { promises as dns } from "node:dns";
import { bounds } from "../bounds.ts";

/** The outcome of a lookup. */
export type Addresses = readonly string[] | Error;

interface Host {
  /** The result of the last successful lookup. */
  known: readonly string[] | undefined;
  /** Set while a lookup is in flight. */
  listeners: Set<(addresses: Addresses) => void> | undefined;
}

/**
 * Looks host names up for all clients of a process. Every dial starts a lookup, since containers change their
 * addresses. A lookup outlives the dial that started it, so a slow name server costs its delay only once.
 *
 * Invariant: a name has at most one lookup in flight. Each occupies a thread of Node.js's pool.
 */
export class HostAddresses {
  readonly #hosts = new Map<string, Host>();

  /**
   * Resolves a name before its first use, because the machine that fails later may also host the DNS server.
   */
  prefetch(name: string): void {
    if (!this.#hosts.has(name)) this.#lookUp(name);
  }

  /**
   * Calls `listener` once: with the result of a new lookup or, if that is slow, with the last known
   * addresses. Returns a function that cancels the call.
   */
  resolve(name: string, listener: (addresses: Addresses) => void): () => void {
    const { known, listeners } = this.#lookUp(name);
    const cancel = (): void => {
      clearTimeout(timer);
      listeners?.delete(deliver);
    };
    const deliver = (addresses: Addresses): void => {
      cancel();
      listener(addresses);
    };
    // The other half of the dial's head start is for connecting.
    const timer = known && setTimeout(() => deliver(known), bounds.dialHeadStartMs / 2);
    listeners?.add(deliver);
    return cancel;
  }

  #lookUp(name: string): Host {
    const host = this.#hosts.get(name) ?? { known: undefined, listeners: undefined };
    if (host.listeners !== undefined) return host;
    // Reinsert the entry to keep the map in LRU order.
    this.#hosts.delete(name);
    const [oldest] = this.#hosts.keys();
    if (oldest !== undefined && this.#hosts.size >= bounds.knownHostsMax) this.#hosts.delete(oldest);
    this.#hosts.set(name, host);
    const listeners = new Set<(addresses: Addresses) => void>();
    host.listeners = listeners;
    const finish = (addresses: Addresses): void => {
      host.listeners = undefined;
      host.known = "message" in addresses ? undefined : addresses;
      for (const listener of listeners) listener(addresses);
    };
    dns.lookup(name, { all: true }).then(
      (found) => finish(found.map(({ address }) => address)),
      // Only ENOTFOUND means that the name does not exist. After other DNS errors, use the last known
      // addresses.
      (error: NodeJS.ErrnoException) => finish(error.code === "ENOTFOUND" ? error : (host.known ?? error)),
    );
    return host;
  }
}
