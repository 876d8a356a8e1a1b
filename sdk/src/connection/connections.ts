import { bounds } from "../bounds.js";
import type { EndpointOrder, EndpointPool } from "../endpoints/endpoint-pool.js";
import { Closed, type QuorateError } from "../errors/quorate-error.js";
import { Deadline } from "../process/deadline.js";
import { elapsedMs } from "../process/elapsed.js";
import { AddressRanking } from "./address-ranking.js";
import { Connection } from "./connection.js";
import { DialBudget } from "./dial-budget.js";
import { Spare } from "./spare.js";
import { mayFlood, type Traffic } from "./traffic.js";

/** What a search for a node has tried already. */
export interface Tried {
  /** The connections on which it is waiting, and since when. */
  readonly attempts: ReadonlyMap<Connection, { readonly sinceMs: number }>;
  /** The connection of the stream that it replaces. */
  readonly leaving?: Connection | undefined;
}

/** What the dials of an endpoint have shown. */
interface DialHistory {
  readonly ranking: AddressRanking;
  /** The error of the latest dial that has ended. */
  error?: QuorateError | undefined;
}

const nothing: Tried = { attempts: new Map() };

/**
 * The owner of a client's connections. Every user asks it for one, and opens streams on that.
 *
 * Invariants: a node's own address has at most one pending handshake. A handshake continues when its users
 * have gone, and its connection is kept. Every dial has a reason (`#needsDial`), and is within the budget.
 */
export class Connections {
  readonly pool: EndpointPool;
  readonly #budget: DialBudget;
  readonly #spare: Spare;
  /** Oldest first. Includes the retired connections that still have users. */
  readonly #open = new Set<Connection>();
  readonly #histories = new Map<string, DialHistory>();
  /**
   * The connection of the latest call. Between calls it has no user, but the next one should find it free.
   */
  #ofCalls: Connection | undefined;
  #isClosed = false;

  constructor(pool: EndpointPool) {
    this.pool = pool;
    this.#budget = new DialBudget(pool);
    this.#spare = new Spare(pool);
  }

  get isClosed(): boolean {
    return this.#isClosed;
  }

  /** False for a while after a failure. The client then makes no dial that it can do without. */
  get isQuiet(): boolean {
    return this.#spare.isQuiet;
  }

  /**
   * Returns the endpoints to try, in order. Among equally good ones, those that need no dial come first. A
   * node without any connection is next, because a new connection there is also a spare.
   */
  candidates(traffic: Traffic, order: Omit<EndpointOrder, "costOf"> = {}): string[] {
    const costs = new Map<string, number>();
    for (const each of this.#open) {
      if (!each.isUsable || each.isDoubted) continue;
      const cost = !this.admits(each, traffic) ? 1 : each.isEstablished ? -2 : -1;
      costs.set(each.endpoint, Math.min(cost, costs.get(each.endpoint) ?? cost));
    }
    return this.pool.candidates(performance.now(), { ...order, costOf: (each) => costs.get(each) ?? 0 });
  }

  /** Whether `traffic` may use the connection. */
  admits(connection: Connection, traffic: Traffic): boolean {
    const displacesCalls = connection === this.#ofCalls && this.isQuiet && mayFlood(traffic);
    return !displacesCalls && connection.admits(traffic);
  }

  /**
   * Returns a connection that the search is not waiting on yet, whose dial may be pending. If there is none,
   * and the endpoint may not be dialled now, returns the error of its latest dial, if any.
   */
  get(endpoint: string, traffic: Traffic, tried = nothing): Connection | QuorateError | undefined {
    if (this.#isClosed) return new Closed("the client is closed");
    const chosen = this.#choose(endpoint, traffic, tried);
    if (chosen !== undefined && traffic.kind === "calls") this.#ofCalls = chosen;
    return chosen ?? this.#histories.get(endpoint)?.error;
  }

  /**
   * Checks all connections that may have failed with another. After a NAT has forgotten them, a search that
   * checked them in turn would dial too late.
   */
  checkSuspects(traffic: Traffic): void {
    for (const each of this.#open) {
      const isCandidate = each.isEstablished && each.isUsable && !each.isDoubted && each.admits(traffic);
      if (isCandidate && each.needsCheck) void each.check();
    }
  }

  /** Called when a stream or a call has lost its node. */
  disturbed(): void {
    this.#spare.disturbed();
  }

  /** Called for each response that shows that `connection` serves. */
  served(connection: Connection, nowMs: number): void {
    if (!this.#spare.endsQuietPeriod(nowMs) || this.#isClosed) return;
    this.#retireBroken();
    if (connection.showsQuorum) this.#budget.endIncident();
    this.#spare.closeSurplus(this.#open);
    const endpoint = this.#spare.claimDial([...this.#open]);
    if (endpoint !== undefined && this.#budget.allows(endpoint, false)) this.#dialSpare(endpoint, connection);
    this.pool.notify("sharing");
  }

  /**
   * Gives up the TCP connections that no node has accepted and nobody waits for. Unlike a handshake, they
   * keep the process alive.
   */
  dropUnaccepted(connections: Iterable<Connection>): void {
    for (const each of connections) if (isUnaccepted(each) && !each.isUsed) each.close();
  }

  /** Also closes the connections in use, or a hung node would keep a closed client's process alive. */
  close(): void {
    this.#isClosed = true;
    for (const connection of this.#open) connection.close();
  }

  #choose(endpoint: string, traffic: Traffic, { attempts, leaving }: Tried): Connection | undefined {
    this.#retireBroken();
    const all = [...this.#open].filter((each) => each.endpoint === endpoint && each.isUsable);
    const admitting = all.filter((each) => this.admits(each, traffic));
    // Where another connection may reach another node, a stream does not return to the one that it leaves.
    const offered = admitting.filter((each) => each !== leaving || this.pool.isOneNode(endpoint));
    const trusted = offered.filter((each) => !each.isDoubted);
    const ready = trusted.filter((each) => each.isEstablished && !attempts.has(each));
    if (ready.length > 0) return ready.find((each) => !each.needsCheck) ?? ready[0];
    if (
      this.#needsDial(endpoint, all, trusted, attempts) &&
      this.#budget.allows(endpoint, admitting.length > 0)
    )
      return this.#dial(endpoint);
    const pending = trusted.findLast((each) => !each.isEstablished);
    // A doubted connection is the last resort. Only the newest shows where the address leads now.
    const newest = offered.findLast((each) => each.isEstablished);
    return [pending, newest].find((each) => each !== undefined && !attempts.has(each));
  }

  /**
   * Whether a dial could achieve more than the `trusted` connections, on all of which something is pending.
   */
  #needsDial(
    endpoint: string,
    all: readonly Connection[],
    trusted: readonly Connection[],
    attempts: Tried["attempts"],
  ): boolean {
    const { pool } = this;
    const dials = all.filter((each) => !each.isEstablished);
    const isWaitingForDns = dials.some(({ dial }) => dial.channel === undefined);
    if (isWaitingForDns) return false;
    const { ranking } = this.#historyOf(endpoint);
    // An address that refuses again would only pass the dial on to the node that has accepted.
    const hasOtherAddress = trusted.every(isUnaccepted) ? dials.length < ranking.size : ranking.hasUntried;
    const haveWaited = (connections: readonly Connection[], ms: number): boolean =>
      connections.every((each) => {
        const sinceMs = attempts.get(each)?.sinceMs ?? each.dial.startedAtMs;
        return elapsedMs(sinceMs) >= ms + 4 * each.roundTripMs;
      });
    if (pool.isOneNode(endpoint)) {
      if (trusted.some((each) => each.isEstablished)) return false;
      if (dials.length === 0) return true;
      return hasOtherAddress && dials.every(isUnaccepted) && haveWaited(dials, bounds.dialHeadStartMs);
    }
    // If several endpoints are slow, the cause is more likely load than a hung node behind this one.
    const slowEndpoints = new Set([
      endpoint,
      ...[...attempts.keys()].filter((each) => !isUnaccepted(each)).map((each) => each.endpoint),
    ]);
    const mayReachOtherNode = hasOtherAddress || pool.mayBeBalancer(endpoint);
    const waitMs = mayReachOtherNode ? pool.pacing.headStartMs() : pool.pacing.redialMs;
    return haveWaited(trusted, slowEndpoints.size * waitMs);
  }

  #dial(endpoint: string): Connection {
    const history = this.#historyOf(endpoint);
    const connection = new Connection(this.pool, endpoint, history.ranking, () => this.#limitChecksIfIdle());
    this.#open.add(connection);
    this.#budget.dialled(connection);
    connection.closed.addEventListener("abort", () => this.#open.delete(connection));
    void connection.dialled.then((error) => {
      if (connection.closed.aborted) return;
      history.error = error;
      if (error === undefined) this.#established(connection);
      else this.#failed(connection);
    });
    return connection;
  }

  #established(connection: Connection): void {
    this.pool.connected(connection);
    for (const each of this.#open) {
      const isReplaced = each.endpoint === connection.endpoint && each.isDoubted && !each.isUsed;
      if (isReplaced) each.retire();
    }
  }

  #failed(connection: Connection): void {
    this.pool.failed(connection.endpoint, performance.now());
    connection.close();
  }

  #dialSpare(endpoint: string, used: Connection): void {
    const spare = this.#dial(endpoint);
    const deadline = new Deadline(bounds.dialHeadStartMs + 2 * used.roundTripMs, () => {
      if (isUnaccepted(spare) && this.#isIdle) this.#failed(spare);
    }).unref();
    void spare.dialled.then((error) => {
      deadline.cancel();
      if (error === undefined) this.pool.succeeded(endpoint);
    });
  }

  /** Whether the process could end now. */
  get #isIdle(): boolean {
    for (const each of this.#open) if (each.isUsed) return false;
    return true;
  }

  #limitChecksIfIdle(): void {
    if (this.#isIdle) for (const each of this.#open) each.limitCheck();
  }

  #retireBroken(): void {
    for (const each of this.#open) if (!each.isUsable) each.retire();
  }

  #historyOf(endpoint: string): DialHistory {
    const known = this.#histories.get(endpoint);
    if (known !== undefined) return known;
    const current = [...this.pool.endpoints, ...[...this.#open].map((each) => each.endpoint)];
    for (const other of this.#histories.keys()) if (!current.includes(other)) this.#histories.delete(other);
    const created = { ranking: new AddressRanking() };
    this.#histories.set(endpoint, created);
    return created;
  }
}

function isUnaccepted({ isEstablished, dial }: Connection): boolean {
  return !isEstablished && !dial.isAccepted;
}
