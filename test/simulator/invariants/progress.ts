import type { ClientEvent, WaitTerms } from "../observation.ts";
import { violated } from "./violation.ts";

/** The errors that mean an operation was not served. Every other response counts as progress. */
const unserved: ReadonlySet<string> = new Set([
  "NO_QUORUM",
  "UNAVAILABLE",
  "DEADLINE_EXCEEDED",
  "OUTCOME_UNKNOWN",
]);

/** The promise in docs/guarantees.md, in milliseconds. These do not come from the code under test. */
const PROMISED_MS = 2_000;
/** The factor by which earlier faults may have lengthened a client's waits. */
const PATIENCE = 8;
/** The time that a client gives each handshake. */
export const HANDSHAKE_MS = 20_000;
const PROMISED_PER_SESSION_MS = 2;
/** On links with longer round trips than this, the promise grows by a number of round trips. */
const PROMISED_ROUND_TRIP_MS = 10;
const PROMISED_ROUND_TRIPS = 20;
/**
 * What the promise adds behind one address, for a call that was sent to a hung node, and for a lock holder.
 */
const ADDED_MS = { balanced: 1_000, timeout: 5_000, twoTimeouts: 10_000, holder: 8_000, move: 0 };
/** Time for a client that has found a working node to receive something that has only just become due. */
const DELIVERY_MS = 250;

/** Milliseconds for a partitioned server to reconnect to its peers: one dial timeout plus the retry delay. */
const PEER_REDIAL_MS = 4_000;
/** Milliseconds that a workload spends on a write with an unknown outcome: its timeout, and the query's. */
const GIVE_UP_MS = 8_000;
/** Interval between progress notifications on an idle watch, including the server's polling interval. */
const MARK_MS = 6_000;

/**
 * Longest time without a leader before a node campaigns, in election timeouts: `1 + ELECTION_JITTER` of
 * raft/core.ts.
 */
const LONGEST_TIMEOUT = 1.6;
/** Number of split votes before an election succeeds. */
const SPLITS = 3;

/** The timing parameters from which the bounds are computed. */
export interface Clocks {
  readonly electionTimeoutMs: number;
  readonly clockDriftMax: number;
  /** One-way latency of a link, and mean of the random delay added to it. */
  readonly latencyMs: number;
  readonly jitterMs: number;
  /** The time that nodes with slow handshakes need to accept all clients again. */
  readonly stormMs?: number;
}

/**
 * Upper bounds on recovery times after the cause of a delay is removed, in milliseconds of simulation time.
 */
export function progressBounds({
  electionTimeoutMs,
  clockDriftMax,
  latencyMs,
  jitterMs,
  stormMs = 0,
}: Clocks) {
  const slowest = 1 / (1 - clockDriftMax);
  // An old leader steps down within two timeouts, and the others elect the next.
  const electedMs = (2 + SPLITS * LONGEST_TIMEOUT) * electionTimeoutMs * slowest + PEER_REDIAL_MS;
  // The isolated leader steps down, its follower times out, and the follower cancels its watches two election
  // timeouts later.
  const noticedMs = (2 + LONGEST_TIMEOUT + 2) * electionTimeoutMs * slowest + 500;
  // Links are up to half as slow again as the run's latency.
  const roundTripMs = 2 * (1.5 * latencyMs + jitterMs);
  const linksMs = roundTripMs > PROMISED_ROUND_TRIP_MS ? PROMISED_ROUND_TRIPS * roundTripMs : 0;
  return {
    /** Time until a client that can be served gets what it waits for. */
    waitMs(status: ClientStatus, { isBalanced, addition, plan }: Omit<WaitTerms, "sinceMs"> = {}): number {
      const addedMs = (isBalanced ? ADDED_MS.balanced : 0) + (addition ? ADDED_MS[addition] : 0);
      const sessions = addition === "holder" || addition === "move" ? status.fleetSessions : status.sessions;
      const isFurtherFault = status.isFurtherFault?.[isBalanced ? "balanced" : "direct"];
      // A proxy that reaches no node looks like an overloaded cluster. Nothing is promised behind one that
      // chooses a node for each stream, but a client must not hang.
      const isPatient =
        isFurtherFault ||
        plan?.path === "proxy" ||
        (plan?.path === "proxyPorts" && status.outageKind === "darkCluster");
      const promisedMs = (isPatient ? PATIENCE : 1) * PROMISED_MS + lostHandshakeMs(status, stormMs);
      return (promisedMs + addedMs) * slowest + PROMISED_PER_SESSION_MS * sessions + linksMs + stormMs;
    },
    /** Time until a client reports that a session without renewals may have expired. */
    lapsedMs: (ttlMs: number): number => ttlMs * slowest + DELIVERY_MS,
    stormMs,
    deliveryMs: DELIVERY_MS + linksMs,
    /** Time until a workload that can reach a majority gets a response, including an election. */
    progressMs: electedMs + GIVE_UP_MS * slowest + stormMs,
    /** Time until a node that cannot reach a majority cancels its watches. */
    watchesEndMs: noticedMs,
    /** Time until a watch receives an event or progress mark, if its client can reach a majority. */
    heardMs: electedMs + (PROMISED_MS + MARK_MS) * slowest + stormMs,
    /** Time until a watch fails if no node can serve it, given its configured timeout `unservedMs`. */
    endedMs(unservedMs: number, isFurtherFault = false): number {
      const patientMs = isFurtherFault ? PATIENCE * PROMISED_MS * slowest : 0;
      return Math.max(noticedMs, patientMs) + unservedMs * slowest;
    },
  };
}

export type ProgressBounds = ReturnType<typeof progressBounds>;

/** A client's state at the time of a periodic check. */
export interface ClientStatus {
  /** The client's host name, which stays the same across its sessions. */
  readonly host: string;
  /** Whether the client issues calls continuously. */
  readonly busy: boolean;
  /** Since when the client has been able to reach a healthy majority; undefined while it cannot. */
  readonly majoritySinceMs: number | undefined;
  /**
   * The later of the last fault and the time since which that majority has had a leader that commits;
   * undefined while it has none.
   */
  readonly ledSinceMs: number | undefined;
  /** Since when the host's proxy has chosen only nodes that are ready; undefined while it does not. */
  readonly routedSinceMs: number | undefined;
  /** When the latest fault began. */
  readonly faultMs: number;
  /** Whether it followed another fault closely, for clients that reach the nodes directly or by one address. */
  readonly isFurtherFault?: { readonly direct: boolean; readonly balanced: boolean } | undefined;
  /** Its kind, if it is an outage. */
  readonly outageKind?: string | undefined;
  /** The number of the fleet's sessions that the failed nodes had, and their total. */
  readonly sessions: number;
  readonly fleetSessions: number;
  /** Since when no node reachable by the client has had a path to a majority; undefined while one has. */
  readonly lostSinceMs: number | undefined;
}

/** Returns what the promise adds if a NAT forgets handshakes midway. That happens only where they are slow. */
export function lostHandshakeMs({ outageKind }: Pick<ClientStatus, "outageKind">, stormMs: number): number {
  return outageKind === "forgetfulNat" && stormMs > 0 ? HANDSHAKE_MS : 0;
}

/** Returns the time from which the promised recovery time counts; undefined while nothing is promised. */
export function servableSinceMs(
  { ledSinceMs, routedSinceMs }: ClientStatus,
  isBalanced = false,
): number | undefined {
  if (!isBalanced || ledSinceMs === undefined) return ledSinceMs;
  return routedSinceMs === undefined ? undefined : Math.max(ledSinceMs, routedSinceMs);
}

/** A server's state at the time of a periodic check. */
export interface ServerStatus {
  readonly name: string;
  readonly watches: number;
  /** Since when the server has had no path to a majority; undefined while it has one. */
  readonly cutOffSinceMs: number | undefined;
}

interface Sentinel {
  readonly client: string;
  readonly unservedMs: number;
  readonly openedMs: number;
  heardMs: number;
}

type Wait = Extract<ClientEvent, { kind: "waitBegan" }>;

/**
 * The PROGRESS invariant, which holds during faults. A probe that can reach a working majority gets its
 * responses, free locks and watch events within the promised time, resumes its session, and learns of a
 * broken lock or a release request. Other workloads, whose own pauses and timeouts are not observed, and
 * elections have looser limits. A node that cannot reach a majority cancels its watches. A watch that no node
 * can serve fails within its configured timeout.
 */
export class Progress {
  readonly #bounds: ProgressBounds;
  /** When each client host was last served. */
  readonly #servedMs = new Map<string, number>();
  readonly #sentinels = new Map<number, Sentinel>();
  readonly #waits = new Map<number, Wait>();
  /** How often a condition lasted long enough for a time limit to apply. Used to measure coverage. */
  demands = 0;
  /** The latest check at which the promised recovery time had run out for a client. */
  recoveryDueMs: number | undefined;

  constructor(clocks: Clocks) {
    this.#bounds = progressBounds(clocks);
  }

  event(event: ClientEvent): void {
    const { client, trueMs } = event;
    switch (event.kind) {
      case "failed":
        if (!unserved.has(event.code)) this.#servedMs.set(hostOf(client), trueMs);
        return;
      case "returned":
        this.#servedMs.set(hostOf(client), trueMs);
        return;
      case "sessionState":
        // Before a client replaces its session, it makes no calls until its slowest workload has stopped.
        if (event.state === "closed") this.#servedMs.set(hostOf(client), trueMs);
        return;
      case "waitBegan":
        this.#waits.set(event.wait, event);
        return;
      case "waitEnded":
        this.#waits.delete(event.wait);
        return;
      case "sentinelOpened":
        this.#sentinels.set(event.sentinel, {
          client,
          unservedMs: event.unservedMs,
          openedMs: trueMs,
          heardMs: trueMs,
        });
        return;
      case "sentinelHeard": {
        const sentinel = this.#sentinels.get(event.sentinel);
        if (sentinel !== undefined) sentinel.heardMs = trueMs;
        return;
      }
      case "sentinelEnded":
        this.#sentinels.delete(event.sentinel);
        return;
      case "killed":
        for (const [id, wait] of this.#waits) if (wait.client === client) this.#waits.delete(id);
        for (const [id, sentinel] of this.#sentinels)
          if (sentinel.client === client) this.#sentinels.delete(id);
        return;
      default:
        return;
    }
  }

  poll(clients: readonly ClientStatus[], servers: readonly ServerStatus[], trueMs: number): void {
    for (const client of clients) {
      this.#checkWaits(client, trueMs);
      this.#checkClient(client, trueMs);
    }
    for (const server of servers) this.#checkServer(server, trueMs);
  }

  #checkWaits(status: ClientStatus, nowMs: number): void {
    const { host, ledSinceMs = nowMs } = status;
    if (nowMs - ledSinceMs > this.#bounds.waitMs(status)) this.recoveryDueMs = nowMs;
    for (const wait of this.#waits.values()) {
      const { client, what, sinceMs, trueMs: dueMs } = wait;
      const servableMs = servableSinceMs(status, wait.isBalanced);
      if (servableMs === undefined || hostOf(client) !== host) continue;
      // A move says nothing about a later fault.
      if (nowMs - dueMs <= this.#bounds.deliveryMs || (wait.addition === "move" && sinceMs < status.faultMs))
        continue;
      const atMostMs = this.#bounds.waitMs(status, wait);
      if (!this.#isOver(servableMs, sinceMs, atMostMs, nowMs)) continue;
      violated("PROGRESS", `${host} sees a majority with a leader, and waits too long for ${what}`, {
        ...wait,
        servableMs,
        atMostMs,
      });
    }
  }

  #checkClient(
    { host, busy, majoritySinceMs, lostSinceMs, isFurtherFault }: ClientStatus,
    nowMs: number,
  ): void {
    if (majoritySinceMs !== undefined) {
      const servedMs = this.#servedMs.get(host) ?? 0;
      if (busy && this.#isOver(majoritySinceMs, servedMs, this.#bounds.progressMs, nowMs)) {
        violated("PROGRESS", `${host} sees a majority, and was served nothing for too long`, {
          host,
          majoritySinceMs,
          servedMs,
          atMostMs: this.#bounds.progressMs,
        });
      }
      for (const { client, heardMs } of this.#findSentinels(host)) {
        if (!this.#isOver(majoritySinceMs, heardMs, this.#bounds.heardMs, nowMs)) continue;
        violated("PROGRESS", `a watch of ${client}, which sees a majority, hears nothing for too long`, {
          client,
          majoritySinceMs,
          heardMs,
          atMostMs: this.#bounds.heardMs,
        });
      }
    }
    if (lostSinceMs === undefined) return;
    for (const { client, openedMs, unservedMs } of this.#findSentinels(host)) {
      const atMostMs = this.#bounds.endedMs(unservedMs, isFurtherFault?.direct);
      if (!this.#isOver(lostSinceMs, openedMs, atMostMs, nowMs)) continue;
      violated("PROGRESS", `a watch of ${client}, which no node can serve, does not end`, {
        client,
        lostSinceMs,
        openedMs,
        unservedMs,
        atMostMs,
      });
    }
  }

  #checkServer({ name, watches, cutOffSinceMs }: ServerStatus, nowMs: number): void {
    if (cutOffSinceMs === undefined) return;
    const atMostMs = this.#bounds.watchesEndMs;
    if (!this.#isOver(cutOffSinceMs, 0, atMostMs, nowMs) || watches === 0) return;
    violated("PROGRESS", `${name} has no way to a majority, and keeps its watches`, {
      name,
      watches,
      cutOffSinceMs,
      atMostMs,
    });
  }

  /**
   * Whether more than `atMostMs` has passed both since progress became possible and since it last occurred.
   */
  #isOver(possibleSinceMs: number, doneMs: number, atMostMs: number, nowMs: number): boolean {
    if (nowMs - possibleSinceMs > atMostMs) this.demands += 1;
    return nowMs - Math.max(possibleSinceMs, doneMs) > atMostMs;
  }

  *#findSentinels(host: string): Generator<Sentinel> {
    for (const sentinel of this.#sentinels.values()) if (hostOf(sentinel.client) === host) yield sentinel;
  }
}

/** A client's sessions are named after its process: c1, c1.1, c1.2 … */
export function hostOf(client: string): string {
  return client.split(".", 1)[0] ?? client;
}
