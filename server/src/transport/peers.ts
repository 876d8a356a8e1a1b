import { isIP } from "node:net";
import type { Logger } from "pino";
import { hostOf } from "#common/address";
import type { DiscoverResponse, PeerMessage, Written } from "#proto";
import type { ClusterEvidence } from "./cluster-evidence.ts";
import type { Dialling } from "./dialling.ts";
import { discover } from "./enrollment-calls.ts";
import type { Caller, Handshake } from "./handshake.ts";
import { type Addresses, type LinkOptions, PeerLink } from "./peer-link.ts";
import { confirmedIp } from "./remembered-ip.ts";

/** A peer as this node dials it. */
export interface PeerAddress {
  readonly id: number;
  readonly name: string;
  readonly address: string;
  /** The peer's addresses before a configuration change, at which it may still run. */
  readonly before?: readonly string[];
}

/**
 * Maximum number of links to callers outside this node's configuration. No membership change adds this many
 * at once.
 */
const GUESTS_MAX = 16;

/** This node's identity for its peers, and callbacks for what happens to the links. */
export interface PeersOptions {
  readonly self: Omit<Handshake, "to" | "address" | "readdressed">;
  readonly logger: Logger;
  /** How the others are dialled. */
  readonly dialling: Dialling;
  /** What this node knows about a peer's identity. */
  readonly evidenceOf: (peer: number) => ClusterEvidence;
  /** Where peers were last reached. It survives a restart, after which DNS may be stale or down. */
  readonly lastSeen: {
    /** The latest IP address, and then the one before it. */
    ipsOf(peer: number): readonly string[];
    recordIp(peer: number, ip: string): void;
  };
  /** Called when messages to the peer may have been lost. */
  readonly onMessagesLost: (peer: number) => void;
  /** The connection that carries entries to the peer broke, or could not be opened. */
  readonly onBroken: (peer: number) => void;
  /** The connections in both directions ended. Either the peer's process has ended, or they were cut. */
  readonly onDisconnected: (peer: number) => void;
  /** A peer says that this node was removed from the cluster. */
  readonly onRemoved: (peer: number, details: string) => void;
  /**
   * A peer reports that it has recorded a different data directory for this member, or a newer copy of this
   * one.
   */
  readonly onDisowned: (peer: number, details: string) => void;
}

/**
 * Manages the outgoing links to all other members, and to guests (callers outside the configuration). Guest
 * links let a lagging node respond to a leader that it does not know yet, and let a leader notify a removed
 * member. Messages queued in one event-loop iteration are sent as one batch per peer.
 */
export class Peers {
  readonly #options: PeersOptions;
  readonly #links = new Map<number, PeerLink>();
  /**
   * Peers outside the configuration. Each has an outgoing link only while it has a stream open to this node.
   */
  readonly #guests = new Set<number>();
  /** The addresses of members according to the configuration. */
  readonly #configured = new Map<number, readonly string[]>();
  /**
   * New addresses that callers report for themselves after a configuration change. A node that lacks the
   * change needs them to respond.
   */
  readonly #claims = new Map<number, string>();
  /** Number of open incoming streams per caller. */
  readonly #callers = new Map<number, number>();
  /**
   * The data directory ID that each connecting peer sent. A new member has no other source for its leader's
   * ID.
   */
  readonly #incarnations = new Map<number, string>();
  /** At most one batch for each peer. */
  #queued: { readonly peer: number; readonly messages: Written<PeerMessage>[] }[] = [];
  #ownAddress = "";
  #readdressed = false;

  constructor(options: PeersOptions) {
    this.#options = options;
  }

  /**
   * Updates the links to match `members`, which excludes this node. `ownAddress` is where they can dial this
   * node ("" if unknown), and `readdressed` says whether a configuration change set it. If it has changed,
   * all peers are redialled, because a lagging peer learns the new address only from the handshake.
   */
  update(members: readonly PeerAddress[], ownAddress: string, readdressed = false): void {
    const moved = ownAddress !== "" && (ownAddress !== this.#ownAddress || readdressed !== this.#readdressed);
    if (moved) {
      this.#ownAddress = ownAddress;
      this.#readdressed = readdressed;
    }
    this.#configured.clear();
    const wanted = new Set(members.map(({ id }) => id));
    for (const id of [...this.#links.keys()]) {
      if (wanted.has(id) || this.#guests.has(id)) continue;
      if (this.#callers.has(id)) this.#guests.add(id);
      else this.#drop(id);
    }
    for (const { id, address, before = [] } of members) {
      this.#configured.set(id, [address, ...before]);
      const wasGuest = this.#guests.delete(id);
      const link = this.#links.get(id);
      if (link !== undefined && !moved && (!wasGuest || link.address === address)) {
        link.mayBeAt(this.#addressesOf(id, address));
        continue;
      }
      this.#replace(id, address, wasGuest);
    }
    if (!moved) return;
    for (const id of [...this.#guests]) {
      const link = this.#links.get(id);
      if (link !== undefined) this.#dialGuest(id, link.address);
    }
  }

  /** Records an accepted incoming stream. `source` is the caller's IP address and port. */
  accepted({ id, address, readdressed, incarnation, isVerified }: Caller, source: string): void {
    this.#incarnations.set(id, incarnation);
    this.greeted(id, address, readdressed);
    const ip = hostOf(source).replace(/^::ffff:(?=\d+\.)/, "");
    if (isVerified && isIP(ip) !== 0) this.#links.get(id)?.calledFrom(ip);
  }

  /**
   * Called when a peer opens a stream to this node. A broken link to it is redialled immediately. A peer
   * outside the configuration is dialled at the address that it reports. A member that reports an address
   * change is also dialled at the new address, since this node may not have that change yet.
   */
  greeted(id: number, address: string, readdressed = false): void {
    this.#callers.set(id, (this.#callers.get(id) ?? 0) + 1);
    const link = this.#links.get(id);
    if (readdressed && address !== "") {
      this.#claims.set(id, address);
      if (!this.#guests.has(id)) link?.mayBeAt(this.#addressesOf(id, link.address));
    } else this.#claims.delete(id);
    if (address === "" || (link !== undefined && (!this.#guests.has(id) || link.address === address))) {
      link?.wake();
      return;
    }
    if (link === undefined && this.#guests.size >= GUESTS_MAX) {
      const [oldest] = this.#guests;
      if (oldest !== undefined) this.#drop(oldest);
    }
    this.#dialGuest(id, address);
  }

  /** Called when a peer's incoming stream ends. */
  left(id: number): void {
    const calls = (this.#callers.get(id) ?? 0) - 1;
    if (calls > 0) {
      this.#callers.set(id, calls);
      return;
    }
    this.#callers.delete(id);
    this.#incarnations.delete(id);
    this.#claims.delete(id);
    this.#ended(id);
    if (this.#guests.has(id)) this.#drop(id);
  }

  /**
   * Called when the last stream in one direction ends. Reports the peer as disconnected if the other
   * direction has none either.
   */
  #ended(id: number): void {
    if (!this.#callers.has(id) && this.#links.get(id)?.hasEnded === true) this.#options.onDisconnected(id);
  }

  /**
   * Replaces the link to a member after its handshake or address has changed. The last working address is
   * still tried, and is tried first if the link was connected. Messages in flight are lost.
   */
  #replace(id: number, address: string, wasGuest: boolean): void {
    const link = this.#links.get(id);
    const reached = link?.reachedAt;
    const isConnectedMember = link?.isConnected === true && !wasGuest;
    this.#drop(id);
    const first = isConnectedMember && reached !== undefined ? reached : address;
    const addresses = this.#addressesOf(id, first, ...(reached === undefined ? [] : [reached]));
    this.#dial(id, addresses, { reached, seenAt: link?.seenAt });
    if (link !== undefined) this.#options.onMessagesLost(id);
  }

  #dialGuest(id: number, address: string): void {
    const seenAt = this.#links.get(id)?.seenAt;
    this.#drop(id);
    this.#guests.add(id);
    this.#dial(id, [address], { seenAt });
  }

  /**
   * A member's candidate addresses: `first`, then those from the configuration, the member itself and
   * `others`.
   */
  #addressesOf(id: number, first: string, ...others: readonly string[]): Addresses {
    const claim = this.#claims.get(id);
    const rest = [...(this.#configured.get(id) ?? []), ...(claim === undefined ? [] : [claim]), ...others];
    return [first, ...new Set(rest.filter((address) => address !== first))];
  }

  #dial(id: number, addresses: Addresses, earlier: Pick<LinkOptions, "reached" | "seenAt">): void {
    const { self, logger, dialling, onMessagesLost, onBroken, onRemoved, onDisowned } = this.#options;
    const address = this.#ownAddress;
    const readdressed = this.#readdressed;
    const { evidenceOf, lastSeen } = this.#options;
    const evidence = (): ClusterEvidence => {
      const { historyId, incarnation } = evidenceOf(id);
      return { historyId, incarnation: incarnation || (this.#incarnations.get(id) ?? "") };
    };
    const handshake = { ...self, to: id, address, readdressed, evidence };
    const listener = {
      onMessagesLost: () => onMessagesLost(id),
      onBroken: () => onBroken(id),
      onEnded: () => this.#ended(id),
      onRemoved: (details: string) => onRemoved(id, details),
      onDisowned: (details: string) => onDisowned(id, details),
    };
    const link = new PeerLink(addresses, handshake, logger, listener, {
      ...earlier,
      dialling,
      recall: (dialled) => confirmedIp(dialled, lastSeen.ipsOf(id), self.scope ?? "", dialling),
      onSeen: (ip) => lastSeen.recordIp(id, ip),
    });
    this.#links.set(id, link);
  }

  #drop(id: number): void {
    this.#links.get(id)?.close();
    this.#links.delete(id);
    this.#guests.delete(id);
    this.#queued = this.#queued.filter(({ peer }) => peer !== id);
  }

  /** Whether the peer has a stream open to this node. */
  isCalling(peer: number): boolean {
    return this.#callers.has(peer);
  }

  /** Resolves to the description of the node at the other end of the link to a peer, on a new connection. */
  async discover(peer: number): Promise<DiscoverResponse | undefined> {
    const link = this.#links.get(peer);
    return link && (await discover(link.address, this.#options.dialling, link.target).catch(() => undefined));
  }

  link(peer: number): PeerLink | undefined {
    return this.#links.get(peer);
  }

  queue(peer: number, message: Written<PeerMessage>): void {
    const batch = this.#queued.find((each) => each.peer === peer);
    if (batch === undefined) this.#queued.push({ peer, messages: [message] });
    else batch.messages.push(message);
  }

  /** Sends the queued messages. */
  flush(): void {
    if (this.#queued.length === 0) return;
    const batches = this.#queued;
    this.#queued = [];
    for (const { peer, messages } of batches) this.#links.get(peer)?.send(messages);
  }

  close(): void {
    for (const link of this.#links.values()) link.close();
  }
}
