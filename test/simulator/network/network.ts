import type { Metadata } from "@grpc/grpc-js";
import type { Process } from "../world/process.ts";
import type { Random } from "../world/random.ts";
import type { World } from "../world/world.ts";
import { Connection, type Keepalive } from "./connection.ts";
import { Handshakes } from "./handshakes.ts";
import { Names } from "./names.ts";
import type { ClientProxy } from "./proxy.ts";
import { Replays } from "./replays.ts";
import { SlowReaders } from "./slow-readers.ts";

/** Fault rates for Raft messages between servers, which Raft treats as unreliable datagrams. */
export interface MessageFaults {
  readonly lossRate: number;
  readonly duplicationRate: number;
  readonly reorderingRate: number;
  /** Rate of messages that are delivered again much later. */
  readonly replayRate: number;
}

const noFaults: MessageFaults = { lossRate: 0, duplicationRate: 0, reorderingRate: 0, replayRate: 0 };

/** A process that accepts connections at an address. */
export interface Acceptor {
  readonly process: Process;
  readonly keepalive: Keepalive | undefined;
  accept(connection: Connection): void;
}

/**
 * A one-way network path. It applies either to all traffic between two hosts, or only to the connections that
 * one of them dialed.
 */
export interface Link {
  readonly baseMs: number;
  readonly jitterMs: number;
  /** One token for each fault that blocks the link, so that healing one partition does not lift another. */
  readonly blocks: Set<object>;
  /** The delay of each active fault, in milliseconds. The longest applies. */
  readonly delays: Map<object, number>;
  /** Cached from `blocks` and `delays`, since it is read for every message. */
  blocked: boolean;
  extraMs: number;
  /** Size of the largest write that the link delivers, in bytes. */
  bytesMax: number;
  readonly connections: Set<Connection>;
}

/** A directed link, identified by its source and destination hosts. */
export type Pair = readonly [from: string, to: string];

/** "there" is from the dialer to the acceptor, and "back" is the reverse. */
export type Direction = "there" | "back";

/** One direction of all present and future connections that one host dials to another. */
export type Lane = readonly [dialer: string, acceptor: string, direction: Direction];

/** Receives a new connection, or the reason why there is none. */
export type Dialled = (connection: Connection | undefined, problem: string) => void;

/** Calls `accepted` before `done` if a proxy completes the TCP handshake before it has reached a node. */
type Route = (client: Process, address: string, done: Dialled, accepted: () => void) => void;

/** Timeout for dialing an unresponsive host. Matches gRPC's. */
const CONNECT_TIMEOUT_MS = 20_000;

/** When the kernel first retransmits a connection request. */
const SYN_RETRANSMIT_MS = 1_000;

/** Hosts, the directed links between them, and the connections over them. */
export class Network {
  readonly world: World;
  readonly random: Random;
  readonly #links = new Map<string, Map<string, Link>>();
  readonly #lanes = new Map<string, Link>();
  #narrow: readonly Link[] = [];
  readonly #acceptors = new Map<string, Acceptor>();
  readonly #servers = new Set<string>();
  /** Hosts without power. They do not respond at all, not even to refuse a connection. */
  readonly #dark = new Set<string>(["unassigned"]);
  readonly #baseMs: number;
  readonly #jitterMs: number;
  /**
   * Whether requests are encoded and decoded in transit, as responses always are, instead of passed by
   * reference.
   */
  readonly encoding: boolean;
  /** Transmission time of a large log entry between servers, in milliseconds. */
  readonly largeEntryMs: number;
  /** Whether a proxy in front of every peer port passes only gRPC. */
  readonly grpcOnlyProxy: boolean;
  /** Called when a check of the bytes on the wire fails. */
  onViolation: (violation: Error) => void = () => undefined;
  /** Called for each message written to a call. `stream` identifies the call. */
  onWrite: (
    from: Process,
    path: string,
    message: unknown,
    metadata: Metadata | undefined,
    stream: object,
  ) => void = () => undefined;
  /** Called for each message that a server receives. `stream` is the one that its replies are written to. */
  onRequest: (path: string, message: unknown, stream: object, metadata: Metadata) => void = () => undefined;
  /** Called when a call has ended on its server. */
  onClosed: (stream: object) => void = () => undefined;
  /** Called when a server accepts a client stream or one of its messages, without ending the call. */
  onTaken: (path: string, metadata: Metadata) => void = () => undefined;
  /** Faults of messages between servers, including those that join later. */
  messageFaults: MessageFaults = noFaults;
  /**
   * The simulated DNS, set only when servers are containers. Otherwise they dial hosts directly, as clients
   * always do.
   */
  readonly names: Names | undefined;
  /** Returns the proxy of a client host. Set only in runs with proxies. */
  proxyOf: ((host: string) => ClientProxy) | undefined;
  /** For the clients that have one, the function that opens their gRPC connections in place of `dial`. */
  readonly routes = new WeakMap<Process, Route>();
  readonly handshakes: Handshakes;
  readonly replays: Replays;
  readonly slowReaders = new SlowReaders();
  /** The nodes that learn of no new commits. */
  readonly lagging = new Set<string>();
  messages = 0;
  framesRead = 0;
  lost = 0;
  duplicated = 0;
  reordered = 0;

  constructor(
    world: World,
    random: Random,
    options: {
      readonly baseMs: number;
      readonly jitterMs: number;
      readonly encoding: boolean;
      readonly handshakeMs?: number;
      readonly largeEntryMs?: number;
      readonly grpcOnlyProxy?: boolean;
      readonly staleNamesMs?: number;
    },
  ) {
    this.world = world;
    this.random = random;
    this.handshakes = new Handshakes(options.handshakeMs ?? 0);
    this.replays = new Replays(world, this);
    this.names = options.staleNamesMs ? new Names(world, random, options.staleNamesMs) : undefined;
    this.#baseMs = options.baseMs;
    this.#jitterMs = options.jitterMs;
    this.encoding = options.encoding;
    this.largeEntryMs = options.largeEntryMs ?? 0;
    this.grpcOnlyProxy = options.grpcOnlyProxy ?? false;
  }

  link(from: string, to: string): Link {
    let row = this.#links.get(from);
    if (row === undefined) {
      row = new Map();
      this.#links.set(from, row);
    }
    let link = row.get(to);
    if (link === undefined) {
      link = {
        baseMs: this.#baseMs * this.random.between(0.5, 1.5),
        jitterMs: this.#jitterMs,
        blocks: new Set(),
        delays: new Map(),
        blocked: false,
        extraMs: 0,
        bytesMax: Number.POSITIVE_INFINITY,
        connections: new Set(),
      };
      row.set(to, link);
    }
    return link;
  }

  /**
   * Returns one direction of the connections from `dialer` to `acceptor`. Its delay is added to the link's,
   * and it can fail independently of the link.
   */
  lane(dialer: string, acceptor: string, direction: Direction): Link {
    const key = `${dialer} ${acceptor} ${direction}`;
    let lane = this.#lanes.get(key);
    if (lane === undefined) {
      lane = {
        baseMs: 0,
        jitterMs: 0,
        blocks: new Set(),
        delays: new Map(),
        blocked: false,
        extraMs: 0,
        bytesMax: Number.POSITIVE_INFINITY,
        connections: new Set(),
      };
      this.#lanes.set(key, lane);
    }
    return lane;
  }

  /** Returns the latency for one message on a link. */
  latencyMs(link: Link): number {
    return link.baseMs + link.extraMs + this.random.exponential(link.jitterMs);
  }

  /** Returns whether all traffic from one host to the other is blocked. */
  isBlocked(from: string, to: string): boolean {
    return this.#links.get(from)?.get(to)?.blocked ?? false;
  }

  /** Returns whether all traffic from one host to the other is delivered without extra delay. */
  isClear(from: string, to: string): boolean {
    if (this.names?.isSettled === false) return false;
    const link = this.#links.get(from)?.get(to);
    return link === undefined || (!link.blocked && link.extraMs === 0 && !this.isNarrow(from, to));
  }

  /** Whether new connections from `dialer` to `acceptor` work without extra delay. */
  isUnfiltered(dialer: string, acceptor: string): boolean {
    const lanes = [this.lane(dialer, acceptor, "there"), this.lane(dialer, acceptor, "back")];
    return lanes.every(({ blocked, extraMs }) => !blocked && extraMs === 0);
  }

  /** Whether two hosts reach each other, and neither relies on a connection that drops its bytes. */
  isIntact(a: string, b: string): boolean {
    const works = (from: string, to: string): boolean =>
      this.isClear(from, to) &&
      this.isUnfiltered(from, to) &&
      ![...this.lane(from, to, "there").connections].some(({ isDeceptive }) => isDeceptive);
    return a === b || (works(a, b) && works(b, a));
  }

  /** Whether large writes are lost on the way from one host to the other. */
  isNarrow(from: string, to: string): boolean {
    return this.#narrow.some((link) => link === this.#links.get(from)?.get(to));
  }

  get hasNarrowLinks(): boolean {
    return this.#narrow.length > 0;
  }

  /**
   * Until `widen` is called, a connection over these links hangs at its first write larger than `bytesMax`.
   */
  narrow(pairs: readonly Pair[], bytesMax: number): void {
    const links = pairs.map(([from, to]) => this.link(from, to));
    for (const link of links) link.bytesMax = bytesMax;
    this.#narrow = [...this.#narrow, ...links];
  }

  /** Removes the write size limit from all links. */
  widen(): void {
    for (const link of this.#narrow) {
      link.bytesMax = Number.POSITIVE_INFINITY;
      for (const connection of [...link.connections]) connection.flowing();
    }
    this.#narrow = [];
  }

  /**
   * Blocks the links until the returned function is called. As with TCP, data in transit is held, and
   * connections detect the outage only after a delay.
   */
  block(pairs: readonly Pair[]): () => void {
    return this.#block(pairs.map(([from, to]) => this.link(from, to)));
  }

  /** Like `block`, but only for connections dialed by one side. */
  blockLanes(lanes: readonly Lane[]): () => void {
    return this.#block(lanes.map((lane) => this.lane(...lane)));
  }

  #block(links: readonly Link[]): () => void {
    const holder = {};
    for (const link of links) {
      link.blocks.add(holder);
      if (link.blocked) continue;
      link.blocked = true;
      for (const connection of link.connections) connection.stalled();
    }
    return () => {
      for (const link of links) {
        link.blocks.delete(holder);
        if (link.blocks.size === 0) this.#unblock(link);
      }
    };
  }

  #unblock(link: Link): void {
    if (!link.blocked) return;
    link.blocked = false;
    for (const connection of [...link.connections]) connection.flowing();
  }

  /** Resets both ends of every connection from `dialer` to `acceptor`. Returns the number of connections. */
  reset(dialer: string, acceptor: string): number {
    const connections = [...this.lane(dialer, acceptor, "there").connections];
    for (const connection of connections) connection.reset();
    return connections.length;
  }

  /**
   * Blackholes existing connections, like a NAT that has lost its table: both ends consider them open, but no
   * data is delivered. New connections work. Returns the number of affected connections.
   */
  forget(dialer: string, acceptor: string): number {
    const connections = [...this.lane(dialer, acceptor, "there").connections];
    for (const connection of connections) connection.forgotten();
    return connections.length;
  }

  /** Records that a process is paused and no longer responds to pings. */
  paused(process: Process): void {
    for (const link of this.#links.get(process.host)?.values() ?? []) {
      for (const connection of link.connections) connection.stalled();
    }
  }

  /** Adds delays to these links until the returned function is called. */
  slowDown(delays: readonly (readonly [...Pair, ms: number])[]): () => void {
    return this.#slowDown(delays.map(([from, to, ms]) => [this.link(from, to), ms]));
  }

  /** Like `slowDown`, but only for connections dialed by one side. */
  slowLanesDown(delays: readonly (readonly [...Lane, ms: number])[]): () => void {
    return this.#slowDown(delays.map(([...lane]) => [this.lane(lane[0], lane[1], lane[2]), lane[3]]));
  }

  #slowDown(delays: readonly (readonly [Link, ms: number])[]): () => void {
    const holder = {};
    for (const [link, ms] of delays) {
      link.delays.set(holder, ms);
      link.extraMs = Math.max(link.extraMs, ms);
    }
    return () => {
      for (const [link] of delays) {
        link.delays.delete(holder);
        link.extraMs = Math.max(0, ...link.delays.values());
      }
    };
  }

  /** Clears the faults on every link. */
  heal(): void {
    this.messageFaults = noFaults;
    this.slowReaders.heal();
    this.lagging.clear();
    this.names?.heal();
    this.widen();
    const links = [...this.#links.values()].flatMap((row) => [...row.values()]);
    for (const link of [...links, ...this.#lanes.values()]) {
      link.delays.clear();
      link.extraMs = 0;
      link.blocks.clear();
      this.#unblock(link);
    }
  }

  listen(address: string, acceptor: Acceptor): boolean {
    if (this.#acceptors.get(address)?.process.alive) return false;
    this.#acceptors.set(address, acceptor);
    this.#servers.add(acceptor.process.host);
    this.#dark.delete(acceptor.process.host);
    return true;
  }

  unlisten(address: string, acceptor: Acceptor): void {
    if (this.#acceptors.get(address) === acceptor) this.#acceptors.delete(address);
  }

  powerLost(host: string): void {
    this.#dark.add(host);
  }

  powerBack(host: string): void {
    this.#dark.delete(host);
  }

  /**
   * Opens a connection. `done` runs in the client's process, and receives no connection if the attempt is
   * refused or times out.
   */
  dial(client: Process, target: string, keepalive: Keepalive | undefined, done: Dialled): void {
    const { world } = this;
    const address = this.names?.route(target) ?? target;
    const host = hostOf(address);
    let answered = false;
    const answer = (connection: Connection | undefined, problem: string): void => {
      if (answered) return;
      answered = true;
      timeout.cancelled = true;
      done(connection, problem);
    };
    const there = this.link(client.host, host);
    const back = this.link(host, client.host);
    const timeout = world.after(CONNECT_TIMEOUT_MS, client, "connect timeout", () =>
      answer(undefined, "connect timed out"),
    );
    const lanes = [this.lane(client.host, host, "there"), this.lane(client.host, host, "back")] as const;
    const isBlocked = (): boolean => there.blocked || back.blocked || lanes.some(({ blocked }) => blocked);
    let hasArrived = false;
    const arrive = (): void => {
      if (hasArrived || this.#dark.has(host) || isBlocked() || !client.alive) return;
      hasArrived = true;
      const acceptor = this.#acceptors.get(address);
      if (acceptor === undefined || !acceptor.process.alive) {
        world.after(this.latencyMs(back), client, "connection refused", () =>
          answer(undefined, "connection refused"),
        );
        return;
      }
      const connection = new Connection(this, client, acceptor.process, keepalive, acceptor.keepalive);
      // The kernel accepts connections even for a paused process, which learns of them when it resumes.
      const accept = (): void => acceptor.accept(connection);
      world.at(world.nowMs, acceptor.process, "accepted", accept, undefined, connection);
      const connected = (): void => {
        if (answered || connection.broken) connection.close(client, "not wanted");
        if (connection.broken) answer(undefined, "connection reset");
        else answer(connection, "");
      };
      const atMs = world.nowMs + this.latencyMs(back) + lanes[1].extraMs;
      world.at(atMs, client, "connected", connected, undefined, connection);
    };
    const send = (): void => {
      if (there.blocked || lanes[0].blocked) return;
      world.after(this.latencyMs(there) + lanes[0].extraMs, undefined, "connect", arrive);
    };
    send();
    // Servers get no retransmission, so that their own dial timeouts are tested.
    if (this.#servers.has(client.host)) return;
    world.after(SYN_RETRANSMIT_MS, undefined, "connect again", () => {
      if (!hasArrived) send();
    });
  }
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(":"));
}
