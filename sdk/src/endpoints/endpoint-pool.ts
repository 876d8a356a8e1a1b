import { InvalidArgument, type QuorateError } from "../errors/quorate-error.js";
import { type ChannelSecurity, channelSecurity } from "./channel-security.js";
import { type BreakerOptions, CircuitBreaker } from "./circuit-breaker.js";
import { FleetPacing } from "./fleet-pacing.js";
import { HistoryBinding } from "./history-binding.js";

/** Maximum number of endpoints, both configured and discovered. A cluster has far fewer. */
export const ENDPOINTS_MAX = 64;

/**
 * Parses "host:port,host:port", or an array of such strings, and drops duplicates. Throws InvalidArgument if
 * the list is empty or too long, or if an endpoint has no port.
 */
export function parseEndpoints(endpoints: string | readonly string[]): string[] {
  const parts = typeof endpoints === "string" ? [endpoints] : endpoints;
  const list = parts.flatMap((part) => part.split(",")).map((part) => part.trim());
  const unique = [...new Set(list.filter((part) => part !== ""))];
  if (unique.length === 0) throw new InvalidArgument("no endpoint given: expected host:port[,host:port…]");
  if (unique.length > ENDPOINTS_MAX)
    throw new InvalidArgument(`too many endpoints: ${unique.length} (at most ${ENDPOINTS_MAX})`);
  for (const endpoint of unique) {
    const port = /^(?:\[[0-9a-fA-F:.]+\]|[^\s:/]+):(\d{1,5})$/.exec(endpoint)?.[1];
    if (port === undefined || Number(port) < 1 || Number(port) > 65_535) {
      throw new InvalidArgument(`endpoint "${endpoint}": expected host:port`);
    }
  }
  return unique;
}

/** Where the client's session is connected; undefined without a session. */
export type SessionPlace =
  | { readonly endpoint: string; readonly isLeader: boolean }
  | "reconnecting"
  | undefined;

/**
 * Tracks a client's known endpoints, a circuit breaker for each, and the expected history ID. The session,
 * unary calls and watches share one pool, so membership updates received by any of them are visible to all.
 */
export class EndpointPool {
  readonly history: HistoryBinding;
  /** The TLS and authentication settings for all endpoints. */
  readonly security: ChannelSecurity;
  /** Paces the connections of the session, the keepalives and the watches. */
  readonly pacing = new FleetPacing();
  readonly #breakers = new Map<string, CircuitBreaker>();
  readonly #breakerOptions: BreakerOptions;
  readonly #random: () => number;
  /** The endpoints that the application configured. They are never removed. */
  readonly given: readonly string[];
  /** The endpoints that the members advertise; empty until a server has listed them. */
  #members: readonly string[] = [];
  #session: SessionPlace;
  readonly #onSession = new Set<() => void>();
  readonly #learns: boolean;
  #rotation: number;
  readonly #onHang = new Set<(endpoint: string) => void>();

  /** `learns`: whether to learn the members' endpoints from servers. */
  constructor(
    endpoints: readonly string[],
    breaker: BreakerOptions,
    random: () => number,
    learns = true,
    history = new HistoryBinding(),
    security = channelSecurity(undefined),
  ) {
    this.history = history;
    this.security = security;
    this.#learns = learns;
    this.#breakerOptions = breaker;
    this.#random = random;
    this.given = endpoints;
    for (const endpoint of endpoints) this.#add(endpoint);
    // Clients that start together should not all begin with the same node.
    this.#rotation = Math.floor(random() * endpoints.length);
  }

  /** Whether the pool adds endpoints that servers advertise. */
  get learns(): boolean {
    return this.#learns;
  }

  get endpoints(): string[] {
    return [...this.#breakers.keys()];
  }

  /** Whether the endpoint appears to be a load balancer for all members, such as a Kubernetes Service. */
  isBalancer(endpoint: string): boolean {
    const isOnlyGiven = this.given.length === 1 && this.given[0] === endpoint;
    return isOnlyGiven && this.#members.length > 1 && !this.#members.includes(endpoint);
  }

  /** Whether reconnecting to the same endpoint after this error might reach a different, working node. */
  needsRedial(endpoint: string, { code }: QuorateError): boolean {
    if (code === "HISTORY_CHANGED" || code === "UNAUTHENTICATED") return true;
    return (code === "NO_QUORUM" || code === "DEADLINE_EXCEEDED") && this.isBalancer(endpoint);
  }

  get session(): SessionPlace {
    return this.#session;
  }

  setSession(place: SessionPlace): void {
    this.#session = place;
    for (const listener of [...this.#onSession]) listener();
  }

  /** Calls `listener` after each change of `session`; the returned function unsubscribes it. */
  onSession(listener: () => void): () => void {
    this.#onSession.add(listener);
    return () => this.#onSession.delete(listener);
  }

  /** Adds a member's endpoint that a server reported. Does nothing if it is empty or the pool is full. */
  learn(endpoint: string): void {
    if (this.#learns && endpoint !== "") this.#add(endpoint);
  }

  #add(endpoint: string): void {
    if (this.#breakers.has(endpoint) || this.#breakers.size >= ENDPOINTS_MAX) return;
    this.#breakers.set(endpoint, new CircuitBreaker(this.#breakerOptions, this.#random));
  }

  /**
   * Records the member endpoints reported by a server, and drops previously discovered endpoints that are no
   * longer listed.
   */
  learnMembers(endpoints: readonly string[]): void {
    if (endpoints.length === 0) return;
    this.#members = endpoints;
    if (!this.#learns) return;
    for (const known of this.endpoints) {
      if (!this.given.includes(known) && !endpoints.includes(known)) this.#breakers.delete(known);
    }
    for (const endpoint of endpoints) this.learn(endpoint);
  }

  /**
   * Returns the endpoints to try, in order: `preferred` if its circuit breaker allows it, healthy endpoints
   * in round-robin order, endpoints due for a probe, and finally those marked to be avoided.
   */
  candidates(
    nowMs: number,
    preferred?: string,
    isAvoided: (endpoint: string) => boolean = () => false,
  ): string[] {
    const all = this.endpoints;
    const start = this.#rotation++ % all.length;
    const rotated = [...all.slice(start), ...all.slice(0, start)];
    const closed: string[] = [];
    const probes: string[] = [];
    for (const endpoint of rotated) {
      const state = this.#breakers.get(endpoint)?.state(nowMs);
      if (state === "closed") closed.push(endpoint);
      else if (state === "half-open") probes.push(endpoint);
    }
    const rank = (endpoint: string): number => (endpoint === preferred ? 0 : isAvoided(endpoint) ? 2 : 1);
    return [...closed, ...probes].sort((a, b) => rank(a) - rank(b));
  }

  /** The usual candidates, followed by the endpoints whose breaker is open. For urgent calls. */
  everyCandidate(
    nowMs: number,
    preferred?: string,
    isAvoided: (endpoint: string) => boolean = () => false,
  ): string[] {
    const allowed = this.candidates(nowMs, preferred, isAvoided);
    return [...allowed, ...this.endpoints.filter((endpoint) => !allowed.includes(endpoint))];
  }

  /** Returns the milliseconds until any circuit breaker allows an attempt, or 0 if one already does. */
  waitMs(nowMs: number): number {
    let waitMs = Number.POSITIVE_INFINITY;
    for (const breaker of this.#breakers.values()) {
      waitMs = Math.min(waitMs, breaker.state(nowMs) === "open" ? breaker.openUntilMs - nowMs : 0);
    }
    return waitMs;
  }

  /**
   * Registers a listener that is called with the endpoint of each node found to be unresponsive. Returns a
   * function that unsubscribes it.
   */
  onHang(listener: (endpoint: string) => void): () => void {
    this.#onHang.add(listener);
    return () => this.#onHang.delete(listener);
  }

  /**
   * Reports that a node has stopped responding while the rest of the cluster works, so that the client's
   * other connections can leave it too.
   */
  hangs(endpoint: string): void {
    for (const listener of [...this.#onHang]) listener(endpoint);
  }

  succeeded(endpoint: string): void {
    this.#breakers.get(endpoint)?.succeeded();
  }

  failed(endpoint: string, nowMs: number): void {
    this.#breakers.get(endpoint)?.failed(nowMs);
  }
}
