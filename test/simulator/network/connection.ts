import type { Process } from "../world/process.ts";
import type { Link, Network } from "./network.ts";

/** HTTP/2 ping settings of one side. */
export interface Keepalive {
  readonly everyMs: number;
  readonly timeoutMs: number;
}

/** Callbacks for one side of a connection. */
export interface ConnectionHandler {
  /** Called when the connection is lost. */
  broken(reason: string): void;
}

interface Segment {
  readonly label: string;
  readonly deliver: () => void;
  readonly detail: (() => string) | undefined;
  /** Transmission time in milliseconds, which delays later segments from the same side. */
  readonly bytesMs: number;
  /** The size that is compared with a link's write limit. */
  readonly bytes: number;
}

interface Side {
  readonly process: Process;
  /** Undefined for a side that sends no HTTP/2 pings. */
  keepalive: Keepalive | undefined;
  handler: ConnectionHandler | undefined;
  open: boolean;
  /** The number of segments that have arrived. */
  received: number;
  /** When transmission of all queued bytes completes. */
  sentMs: number;
  /** Arrival time of the last segment sent: later ones must not overtake it. */
  lastArrivalMs: number;
  /** Sent segments that a blocked link holds back. */
  held: Segment[];
}

/**
 * A TCP connection, usually with HTTP/2 pings: ordered, lossless while it is open, and slow to notice a
 * silent peer.
 */
export class Connection {
  readonly #network: Network;
  readonly #client: Side;
  readonly #server: Side;
  /**
   * The links for each direction of traffic: the host-to-host link, and the one that applies only to
   * connections dialed by this client host.
   */
  readonly #there: readonly [Link, Link];
  readonly #back: readonly [Link, Link];
  #stallCheck = false;
  /** Whether the connection silently drops all bytes. */
  #forgotten = false;

  constructor(
    network: Network,
    client: Process,
    server: Process,
    clientKeepalive: Keepalive | undefined,
    serverKeepalive: Keepalive | undefined,
  ) {
    this.#network = network;
    const side = (process: Process, keepalive: Keepalive | undefined): Side => ({
      process,
      keepalive,
      handler: undefined,
      open: true,
      received: 0,
      sentMs: 0,
      lastArrivalMs: 0,
      held: [],
    });
    this.#client = side(client, clientKeepalive);
    this.#server = side(server, serverKeepalive);
    const [from, to] = [client.host, server.host];
    this.#there = [network.link(from, to), network.lane(from, to, "there")];
    this.#back = [network.link(to, from), network.lane(from, to, "back")];
    for (const link of [...this.#there, ...this.#back]) link.connections.add(this);
    for (const process of [client, server]) {
      process.onEnd.add((how) => {
        if (!this.#sideOf(process).open) return;
        this.#sideOf(process).open = false;
        // The kernel of a running machine closes the connections of a dead process; a dead machine sends
        // nothing.
        if (how === "exit") this.#sendClose(process, "connection reset");
        else this.stalled();
        this.#forgetIfOver();
      });
    }
  }

  /** Whether at least one side has closed or lost the connection. */
  get broken(): boolean {
    return !this.#client.open || !this.#server.open;
  }

  /** Whether the client still uses the connection, although no bytes get through. */
  get isDeceptive(): boolean {
    return this.#forgotten && this.#client.open;
  }

  isOpen(process: Process): boolean {
    return this.#sideOf(process).open;
  }

  otherHost(process: Process): string {
    return this.#otherOf(process).process.host;
  }

  handle(process: Process, handler: ConnectionHandler): void {
    this.#sideOf(process).handler = handler;
  }

  receivedBy(process: Process): number {
    return this.#sideOf(process).received;
  }

  /** Starts the pings of a side that has completed its handshake. */
  startPings(process: Process, keepalive: Keepalive): void {
    const side = this.#sideOf(process);
    side.keepalive = keepalive;
    this.#stallCheck = false;
    if (this.#silent(side)) this.stalled();
  }

  #sideOf(process: Process): Side {
    return process === this.#client.process ? this.#client : this.#server;
  }

  #otherOf(process: Process): Side {
    return process === this.#client.process ? this.#server : this.#client;
  }

  #linksFrom(process: Process): readonly [Link, Link] {
    return process === this.#client.process ? this.#there : this.#back;
  }

  /** Returns whether data that `process` sends is currently blocked. */
  holds(process: Process): boolean {
    return this.#forgotten || isBlocked(this.#linksFrom(process)) || this.#hangs(this.#sideOf(process));
  }

  /** Returns the size of the largest write by `process` that the link can deliver. */
  bytesMax(process: Process): number {
    return this.#linksFrom(process)[0].bytesMax;
  }

  /**
   * Returns whether a segment is too large for the link. TCP then retransmits it indefinitely, which blocks
   * later segments.
   */
  #hangs({ process, held }: Side): boolean {
    const bytesMax = this.bytesMax(process);
    return bytesMax < Number.POSITIVE_INFINITY && held.some(({ bytes }) => bytes > bytesMax);
  }

  #latencyMs(process: Process): number {
    const [link, lane] = this.#linksFrom(process);
    return this.#network.latencyMs(link) + lane.extraMs;
  }

  /** Returns the number of blocked segments sent by `process`. */
  heldOf(process: Process): number {
    return this.#sideOf(process).held.length;
  }

  /**
   * Sends a segment from `process`. A `lossy` segment is subject to the network's message faults.
   * Transmission takes `bytesMs`, and blocks later segments.
   */
  send(
    process: Process,
    label: string,
    deliver: () => void,
    lossy = false,
    detail?: () => string,
    bytesMs = 0,
    bytes = 0,
  ): void {
    const side = this.#sideOf(process);
    if (!side.open) return;
    this.#network.messages++;
    const segment: Segment = { label, deliver, detail, bytesMs, bytes };
    const isTooLarge = bytes > this.bytesMax(process);
    if (isTooLarge || this.holds(process)) {
      side.held.push(segment);
      if (isTooLarge) this.stalled();
      return;
    }
    if (!lossy) {
      this.#transmit(side, segment, 0);
      return;
    }
    const { random } = this.#network;
    const { lossRate, duplicationRate, reorderingRate } = this.#network.messageFaults;
    if (lossRate > 0 && random.chance(lossRate)) {
      this.#network.lost++;
      return;
    }
    const copies = duplicationRate > 0 && random.chance(duplicationRate) ? 2 : 1;
    if (copies === 2) this.#network.duplicated++;
    for (let copy = 0; copy < copies; copy++) {
      if (reorderingRate > 0 && (copy > 0 || random.chance(reorderingRate))) {
        this.#network.reordered++;
        this.#arrive(
          side,
          segment,
          this.#network.world.nowMs + this.#latencyMs(process) + random.exponential(50),
        );
      } else this.#transmit(side, segment, 0);
    }
  }

  #transmit(side: Side, segment: Segment, extraMs: number): void {
    const { world } = this.#network;
    side.sentMs = Math.max(side.sentMs, world.nowMs) + segment.bytesMs;
    const atMs = Math.max(side.lastArrivalMs, side.sentMs + this.#latencyMs(side.process) + extraMs);
    side.lastArrivalMs = atMs;
    this.#arrive(side, segment, atMs);
  }

  #arrive(side: Side, segment: Segment, atMs: number): void {
    const to = this.#otherOf(side.process);
    const deliver = (): void => {
      if (!to.open) return;
      to.received += 1;
      segment.deliver();
    };
    this.#network.world.at(atMs, to.process, segment.label, deliver, segment.detail, this);
  }

  /** Closes the end owned by `process`. The peer is notified after all earlier segments have arrived. */
  close(process: Process, reason: string): void {
    const side = this.#sideOf(process);
    if (!side.open) return;
    this.#sendClose(process, reason);
    side.open = false;
    this.#forgetIfOver();
  }

  #sendClose(process: Process, reason: string): void {
    const side = this.#sideOf(process);
    const other = this.#otherOf(process);
    const segment: Segment = {
      label: "closed",
      deliver: () => this.#lose(other, reason),
      detail: undefined,
      bytesMs: 0,
      bytes: 0,
    };
    if (this.holds(process)) {
      side.held.push(segment);
      this.stalled();
    } else this.#transmit(side, segment, 0);
  }

  #lose(side: Side, reason: string): void {
    if (!side.open) return;
    side.open = false;
    this.#forgetIfOver();
    side.handler?.broken(reason);
  }

  #forgetIfOver(): void {
    if (this.#client.open || this.#server.open) return;
    if (!this.#forgotten && (this.#client.held.length > 0 || this.#server.held.length > 0)) return;
    for (const link of [...this.#there, ...this.#back]) link.connections.delete(this);
  }

  /** Called when a link is blocked or a host is silent. Each running side detects this after a timeout. */
  stalled(): void {
    if (this.#stallCheck) return;
    this.#stallCheck = true;
    const { world, random } = this.#network;
    for (const side of [this.#client, this.#server]) {
      if (side.keepalive === undefined) continue;
      const { everyMs, timeoutMs } = side.keepalive;
      world.after(timeoutMs + random.between(0, everyMs), side.process, "keepalive", () => {
        this.#stallCheck = false;
        if (!side.open || !this.#silent(side)) return;
        this.close(side.process, "keepalive timed out elsewhere");
        side.handler?.broken("keepalive timed out");
      });
    }
  }

  /** Whether pings from `side` go unanswered. */
  #silent(side: Side): boolean {
    const other = this.#otherOf(side.process).process;
    return (
      this.#forgotten ||
      isBlocked(this.#there) ||
      isBlocked(this.#back) ||
      this.#hangs(this.#client) ||
      this.#hangs(this.#server) ||
      !other.alive ||
      other.blockedUntilMs === Number.POSITIVE_INFINITY
    );
  }

  /**
   * Called when a link recovers. Held segments are retransmitted after a delay, unless another fault blocks
   * them.
   */
  flowing(): void {
    for (const side of [this.#client, this.#server]) {
      if (side.held.length === 0 || this.holds(side.process)) continue;
      const delayMs = this.#network.random.between(0, RETRANSMIT_MAX_MS);
      for (const segment of side.held.splice(0)) this.#transmit(side, segment, delayMs);
    }
    this.#forgetIfOver();
  }

  /** Resets the connection at both ends, and discards held segments. */
  reset(): void {
    for (const side of [this.#client, this.#server]) {
      side.held = [];
      const { process } = side;
      this.#network.world.after(0, process, "reset", () => this.#lose(side, "connection reset"));
    }
  }

  /** Silently drops all further bytes. Each side detects this only through its own pings, if it sends any. */
  forgotten(): void {
    this.#forgotten = true;
    this.stalled();
  }
}

function isBlocked(links: readonly [Link, Link]): boolean {
  return links[0].blocked || links[1].blocked;
}

/** Maximum delay of TCP's next retransmission once a link works again. */
const RETRANSMIT_MAX_MS = 400;
