import { bounds } from "../bounds.ts";
import type { Connections } from "../connection/connections.ts";
import { traffic } from "../connection/traffic.ts";
import type { EndpointPool } from "../endpoints/endpoint-pool.ts";

/**
 * Outside small fleets, a session moves to the leader only after this many responses. One that just holds a
 * lock or a registration gains nothing there, and would have to reconnect whenever the leader fails.
 */
const ACTIVE_RESPONSES = 4;

/** Chooses the nodes that a session moves to. */
export class SessionPlacement {
  readonly #connections: Connections;
  readonly #pool: EndpointPool;
  readonly #followLeader: boolean;
  /** Until when each endpoint that was unreachable or slow is chosen only to replace a failed one. */
  readonly #avoidedUntilMs = new Map<string, number>();
  #leader = "";
  #responses = 0;

  constructor(connections: Connections, followLeader: boolean) {
    this.#connections = connections;
    this.#pool = connections.pool;
    this.#followLeader = followLeader;
  }

  /** Records a reply; `leader` is "" if it is unchanged. Returns whether another node may be better now. */
  received(leader: string, hasServed: boolean): boolean {
    this.leaderReported(leader);
    if (hasServed) this.#responses += 1;
    const hasBecomeActive = hasServed && this.#responses === ACTIVE_RESPONSES;
    return hasBecomeActive || leader !== "";
  }

  /** Records the leader's endpoint, unless it is "". */
  leaderReported(leader: string): void {
    if (leader !== "") this.#leader = leader;
  }

  avoid(endpoint: string): void {
    for (const other of this.#avoidedUntilMs.keys())
      if (!this.#isAvoided(other)) this.#avoidedUntilMs.delete(other);
    this.#avoidedUntilMs.set(endpoint, performance.now() + bounds.moveRetryMs);
  }

  /** Returns the leader or a much nearer node, if the session should move there. */
  endpointsBetterThan(current: string): string[] {
    const { proximity } = this.#pool;
    const leader = this.#wantedLeader;
    if (leader !== undefined) return leader === current ? [] : [leader];
    if (!proximity.isFar(current)) return [];
    return this.alternativesTo(current).filter((each) => proximity.isNear(each));
  }

  /** Each node is left for slowness only once, or a slow cluster would keep its sessions moving. */
  alternativesTo(current: string): string[] {
    return this.replacementsOf(current).filter(
      (each) => !this.#isAvoided(each) && (each !== current || this.#pool.mayBeBalancer(current)),
    );
  }

  /** Returns all endpoints, with the failed one last: its connection may be dead while the node is alive. */
  replacementsOf(failed: string): string[] {
    const pool = this.#pool;
    // Round-robin order would send all sessions of a failed node to the same node.
    const others = pool.endpoints.filter((each) => each !== failed);
    const leader = others.find((each) => each === this.#wantedLeader);
    // The members' own endpoints may be unreachable for a client of a load balancer.
    const balancer = pool.mayBeBalancer(failed)
      ? (anyOf(pool.given.filter((each) => each !== failed)) ?? failed)
      : undefined;
    const preferred = balancer ?? leader ?? anyOf(others);
    return this.#connections.candidates(traffic.hellos, { preferred, isAvoided: (each) => each === failed });
  }

  get #wantedLeader(): string | undefined {
    const { pacing, proximity } = this.#pool;
    const leader = this.#leader;
    // After a failover, a fleet's handshakes would keep the new leader from renewing sessions.
    const mayMove = this.#responses >= ACTIVE_RESPONSES && this.#connections.isQuiet;
    const isWorthwhile = pacing.prefersLeader && (pacing.isSmall || mayMove);
    const isUsable = leader !== "" && !this.#isAvoided(leader) && !proximity.isFar(leader);
    return this.#followLeader && isWorthwhile && isUsable ? leader : undefined;
  }

  #isAvoided(endpoint: string): boolean {
    return performance.now() < (this.#avoidedUntilMs.get(endpoint) ?? 0);
  }
}

function anyOf(endpoints: readonly string[]): string | undefined {
  return endpoints[Math.floor(Math.random() * endpoints.length)];
}
