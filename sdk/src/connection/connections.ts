import { bounds } from "../bounds.js";
import type { ChannelUse } from "../endpoints/channel.js";
import type { ChannelSecurity } from "../endpoints/channel-security.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { Connection } from "./connection.js";

/**
 * Milliseconds for which a session or a watch does not dial a node again after a failed dial. They search for
 * as long as an outage lasts. A call or a keepalive has a deadline, and may need its last moment.
 */
const DIAL_PAUSE_MS = 400;
/** For each client, the latest dial of each endpoint. */
const latestDials = new WeakMap<EndpointPool, Map<string, Connection>>();

/**
 * The connections for one kind of traffic. Sessions, watches, calls and keepalives each have their own, so
 * that they cannot block each other.
 *
 * Invariant: a slow attempt continues, because a client cannot tell a dead connection from a busy or distant
 * node. Further connections to its endpoint are dialled at intervals that double while attempts are pending.
 * However many users search, the dials stay within `dialBurst` and `dialIntervalMs`.
 */
export class Connections {
  readonly #pool: EndpointPool;
  readonly #use: ChannelUse;
  readonly #security: ChannelSecurity;
  /** Includes the retired connections that still have users. */
  readonly #open = new Set<Connection>();
  /** The earliest time for the next dial. It lags behind the clock while a burst is allowed. */
  #nextDialAtMs = Number.NEGATIVE_INFINITY;

  constructor(pool: EndpointPool, use: ChannelUse = "calls", security = pool.security) {
    this.#pool = pool;
    this.#use = use;
    this.#security = security;
  }

  /**
   * Returns a connection, whose dial may be pending or have failed. `redialMs` is the first of the intervals.
   */
  get(endpoint: string, redialMs = this.#pool.redialMs(endpoint)): Connection {
    // A zone or a NAT fails several connections together, and a mutation cannot leave a dead one.
    this.retire((each) => !each.isUsable || (isIdle(each) && this.#pool.isSuspect(each)));
    const own = [...this.#open].filter((each) => each.endpoint === endpoint && each.isUsable);
    const idle = own.find(isIdle);
    if (idle !== undefined) {
      if (own.length > 1) this.retire((each) => each !== idle && own.includes(each));
      return idle;
    }
    const newest = own.at(-1);
    // Each connection to an only address may reach another node, so its interval stops growing.
    const isOneNode = this.#pool.isOneNode(endpoint);
    const capMs = isOneNode ? Infinity : Math.max(redialMs, this.#pool.pacing.redialMs);
    const redialAtMs = (newest?.pendingSinceMs ?? 0) + Math.min(capMs, redialMs * 2 ** (own.length - 1));
    const nowMs = performance.now();
    if (newest !== undefined && nowMs < redialAtMs) return newest;
    const dialAtMs = Math.max(this.#nextDialAtMs, nowMs - (bounds.dialBurst - 1) * bounds.dialIntervalMs);
    const dials = latestDials.get(this.#pool) ?? new Map<string, Connection>();
    const latest = dials.get(endpoint);
    const pauseMs = isOneNode && this.#use !== "calls" ? DIAL_PAUSE_MS : 0;
    // The earlier failure says more than a dial that waits for its turn.
    if (latest?.failedAtMs !== undefined && (nowMs < dialAtMs || nowMs < latest.failedAtMs + pauseMs))
      return latest;
    this.#nextDialAtMs = dialAtMs + bounds.dialIntervalMs;
    const connection = new Connection(this.#pool, endpoint, this.#security, this.#use, dialAtMs - nowMs);
    latestDials.set(this.#pool, dials.set(endpoint, connection));
    this.#open.add(connection);
    connection.closed.addEventListener("abort", () => {
      this.#open.delete(connection);
      // A dial that never started gives its turn back, or short-lived watches would delay later ones.
      if (performance.now() < dialAtMs) this.#nextDialAtMs -= bounds.dialIntervalMs;
    });
    return connection;
  }

  /** Allows a new burst of dials. Without a session, each watch that follows another needs a connection. */
  resetPacing(): void {
    this.#nextDialAtMs = Number.NEGATIVE_INFINITY;
  }

  /** Retires the selected connections, by default all. */
  retire(isSelected = (_: Connection): boolean => true): void {
    for (const connection of this.#open) if (isSelected(connection)) connection.retire();
  }

  /** Also closes the connections in use, or a hung node would keep a closed client's process alive. */
  close(): void {
    this.retire();
    for (const connection of this.#open) connection.close();
  }
}

function isIdle({ pendingSinceMs }: Connection): boolean {
  return pendingSinceMs === undefined;
}
