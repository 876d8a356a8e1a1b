import type { Client, ClientWritableStream, Metadata } from "@grpc/grpc-js";
import type { Logger } from "pino";
import { hostOf } from "#common/address";
import {
  type ExchangeRequest,
  type ExchangeResponse,
  grpcServiceDefinition,
  type PeerMessage,
  PeerService,
  type Written,
} from "#proto";
import { DialTargets } from "./dial-targets.ts";
import { type Dialling, plainDialling } from "./dialling.ts";
import { FramedCall } from "./frames/framed-call.ts";
import { FRAMES_KEY } from "./frames/frames.ts";
import { type Handshake, handshakeMetadata, isDisownedRejection, isRemoval } from "./handshake.ts";
import { grpcCall } from "./outgoing-call.ts";
import { dialledClient, peerProblem } from "./peer-channel.ts";
import { SendQueue } from "./send-queue.ts";
import { SIDE_KEY, SideStream, type Transport } from "./side-stream.ts";
import { UrgentMessages } from "./urgent-messages.ts";

const service = grpcServiceDefinition(PeerService);

/** Initial and maximum backoff before redialling a broken link, in milliseconds. */
const REDIAL_MIN_MS = 50;
const REDIAL_MAX_MS = 1_000;

/**
 * Dial timeout in milliseconds. Without it, a dial started during a partition would wait for the kernel's
 * exponential retransmission backoff, up to about 20 s after the partition has healed.
 */
const DIAL_TIMEOUT_MS = 3_000;
/**
 * The dial timeout for a peer that is known to be alive and has several possible addresses, so that a dead
 * address does not delay the others.
 */
const AWAKE_DIAL_TIMEOUT_MS = 500;

/** Where a peer may be dialled: at least one address. */
export type Addresses = readonly [string, ...string[]];

/** Callbacks for what happens to a link. */
export interface LinkListener {
  /** Called when messages may have been lost. */
  readonly onMessagesLost: () => void;
  /**
   * The connection that carries entries broke, or could not be opened. `onMessagesLost` is called as well.
   */
  readonly onBroken: () => void;
  /** An accepted call was ended by the peer or the network. */
  readonly onEnded: () => void;
  /** The peer rejected the call because this node was removed from the cluster. */
  readonly onRemoved: (details: string) => void;
  /**
   * The peer rejected the call because it has recorded a different data directory for this member, or a newer
   * copy of this one.
   */
  readonly onDisowned: (details: string) => void;
}

/** Optional settings of a link. */
export interface LinkOptions {
  /** How the peer is dialled; without TLS by default. */
  readonly dialling?: Dialling;
  /**
   * Where an earlier link last reached the peer. This address is tried, too, until the peer is reached
   * elsewhere.
   */
  readonly reached?: string | undefined;
  /**
   * Milliseconds in which the peer must accept a call before it is dialled again; DIAL_TIMEOUT_MS by default.
   */
  readonly dialTimeoutMs?: number;
  /** The IP address at which this process last saw the peer. It is tried before those from DNS. */
  readonly seenAt?: string | undefined;
  /**
   * Returns the IP address at which an earlier process saw the peer, if that may be dialled. Called with each
   * dial until the peer has been seen.
   */
  readonly recall?: (address: string) => Promise<string | undefined>;
  /** Called with the IP address at which a peer that is dialled by name has accepted a call. */
  readonly onSeen?: (ip: string) => void;
}

/**
 * The outgoing half of the connection to one peer: a stream of batches, dialled again whenever it breaks.
 * Messages are dropped, not queued, while it is down or full: Raft tolerates losses.
 *
 * A peer that is being moved may be at one of several addresses: the link tries one after the other. Any
 * other node rejects the call, since the handshake says whom it is meant for.
 */
export class PeerLink {
  readonly handshake: Handshake;
  readonly #peersLogger: Logger;
  readonly #listener: LinkListener;
  readonly #dialTimeoutMs: number;
  readonly #dialling: Dialling;
  #addresses: Addresses;
  /** The address that is currently dialled. */
  #dialled: string;
  /** Where the peer last accepted a call. */
  #reached: string | undefined;
  readonly #targets = new Map<string, DialTargets>();
  /** Where the current connection goes: the dialled address, with its name resolved. */
  #target: string;
  #seenAt: string | undefined;
  readonly #onSeen: LinkOptions["onSeen"];
  readonly #recall: LinkOptions["recall"];
  #isRecalling = false;
  /** Whether the current dial waits for a first DNS result. */
  #isResolving = false;
  #logger: Logger;
  #channel: Client;
  #call: ClientWritableStream<Written<ExchangeRequest>> | undefined;
  /** The outgoing messages of the current call. */
  #queue: SendQueue | undefined;
  /**
   * A stream for the small messages that leadership, reads and leases depend on, opened once the peer accepts
   * the main call. On a slow link they could wait behind entries for longer than an election
   * timeout. Entries and their acknowledgements never use it, because a follower rejects entries out of
   * order.
   */
  #urgent: SideStream | undefined;
  /** A stream for all other messages, if the peer accepts frames. */
  #framed: SideStream | undefined;
  readonly #urgentMessages: UrgentMessages;
  #redialTimer: NodeJS.Timeout | undefined;
  #dialTimer: NodeJS.Timeout | undefined;
  #redialMs = REDIAL_MIN_MS;
  /**
   * The last problem logged for each address since the peer accepted a call: logged once, not at every dial.
   */
  readonly #lastProblems = new Map<string, string>();
  #connected = false;
  /** Whether the last accepted call was ended by the peer or the network. */
  #ended = false;
  /** The call whose timeout was shortened because the peer is alive. */
  #hurried: ClientWritableStream<Written<ExchangeRequest>> | undefined;
  #closed = false;

  constructor(
    addresses: Addresses,
    handshake: Handshake,
    logger: Logger,
    listener: LinkListener,
    options: LinkOptions = {},
  ) {
    const { reached, dialTimeoutMs = DIAL_TIMEOUT_MS, dialling = plainDialling, seenAt, onSeen } = options;
    const [address] = addresses;
    this.#addresses = addresses;
    this.#dialled = address;
    this.#reached = reached;
    this.#dialTimeoutMs = dialTimeoutMs;
    this.#dialling = dialling;
    this.#seenAt = seenAt;
    this.#onSeen = onSeen;
    this.#recall = options.recall;
    this.#target = address;
    this.#channel = this.newClient();
    this.handshake = handshake;
    this.#urgentMessages = new UrgentMessages(handshake.timing.heartbeatMs);
    this.#peersLogger = logger;
    this.#logger = logger.child({ peer: handshake.to, address });
    this.#listener = listener;
    this.#dial();
  }

  /** The gRPC client, for other RPCs to the same peer. */
  get client(): Client {
    return this.#channel;
  }

  /** Creates a gRPC client with a connection of its own to the peer. The caller closes it. */
  newClient(): Client {
    return dialledClient(this.#dialled, this.#dialling, this.#target);
  }

  get peer(): number {
    return this.handshake.to;
  }

  /** Where the peer is dialled now. */
  get address(): string {
    return this.#dialled;
  }

  /** The IP address and port that are dialled now. */
  get target(): string {
    return this.#target;
  }

  /** The IP address from which the peer last called, or at which it last accepted a call. */
  get seenAt(): string | undefined {
    return this.#seenAt;
  }

  /** Where the peer last accepted a call; undefined if it never did. */
  get reachedAt(): string | undefined {
    return this.#reached;
  }

  /**
   * Sets the peer's candidate addresses, most likely first. An accepted call stays open, and the last working
   * address is still tried, since the peer stays there until it restarts. So a mistyped address does no harm.
   */
  mayBeAt(addresses: Addresses): void {
    const reached = this.#reached;
    const isLeftOut = reached !== undefined && !addresses.includes(reached);
    this.#addresses = isLeftOut ? [...addresses, reached] : addresses;
    for (const address of this.#targets.keys()) {
      if (this.#addresses.includes(address)) continue;
      this.#targets.delete(address);
      this.#lastProblems.delete(address);
    }
    if (this.#closed || this.#addresses.includes(this.#dialled)) return;
    this.#switchTo(this.#addresses[0]);
    this.#restart();
  }

  /**
   * Records that the peer called from this IP address. A disconnected link dials it immediately, because DNS
   * caches may keep returning the old address.
   */
  calledFrom(ip: string): void {
    if (this.#closed) return;
    const hasMoved = ip !== this.#seenAt;
    this.#seenAt = ip;
    const target = this.#currentTargets.prefer(ip);
    if (hasMoved && !this.#connected && target !== undefined && target !== this.#target) this.#restart();
  }

  /** Why the link is down; undefined while it is connected, or until the first dial has failed. */
  get problem(): string | undefined {
    const [other] = this.#lastProblems.values();
    return this.#lastProblems.get(this.#dialled) ?? other;
  }

  /** Abandons the current dial, and starts another one. */
  #restart(): void {
    const call = this.#call;
    this.#forget();
    call?.cancel();
    clearTimeout(this.#redialTimer);
    this.#redialMs = REDIAL_MIN_MS;
    this.#dial();
    this.#listener.onMessagesLost();
  }

  /** Whether the peer has accepted the current call, so that other kinds of calls would reach it, too. */
  get isConnected(): boolean {
    return this.#connected;
  }

  /** Whether the link was closed for good, because this node stops or the peer is no longer a member. */
  get isClosed(): boolean {
    return this.#closed;
  }

  /**
   * Whether the last accepted call was ended by the peer or the network, which suggests that the peer's
   * process has exited.
   */
  get hasEnded(): boolean {
    return this.#ended;
  }

  /**
   * Sends messages. Heartbeats and other urgent messages use their own stream or, if it is unavailable,
   * overtake queued messages.
   */
  send(messages: readonly Written<PeerMessage>[]): void {
    const sorted = this.#urgentMessages.sort(messages, performance.now());
    const areUrgentQueued = sorted.urgent.length === 0 ? undefined : this.#urgent?.send(sorted.urgent);
    const others = areUrgentQueued === undefined ? messages : sorted.others;
    // Switch to frames only after the main stream's backlog. Otherwise the peer would reject the entries that
    // overtake it, and a slow link would carry the backlog twice.
    const framed = this.#queue?.isBacklogged ? undefined : this.#framed;
    const areOthersQueued =
      others.length === 0 || (framed?.send(others) ?? this.#queue?.send(others)) === true;
    if (areUrgentQueued === false || !areOthersQueued) this.#listener.onMessagesLost();
  }

  /**
   * Redials without waiting for the backoff, because the peer is known to be alive. If the peer has several
   * addresses and the current one does not respond quickly, the next one is tried.
   */
  wake(): void {
    if (this.#closed || this.#connected) return;
    this.#redialMs = REDIAL_MIN_MS;
    if (this.#call === undefined && !this.#isResolving) {
      clearTimeout(this.#redialTimer);
      this.#dial();
    }
    if (this.#addresses.length > 1) this.#hurry();
  }

  /** Shortens the timeout of the current dial, but only once, however often the peer calls. */
  #hurry(): void {
    const call = this.#call;
    if (call === undefined || this.#hurried === call) return;
    this.#hurried = call;
    clearTimeout(this.#dialTimer);
    const timeoutMs = Math.min(AWAKE_DIAL_TIMEOUT_MS, this.#dialTimeoutMs);
    this.#dialTimer = setTimeout(() => this.#dialTimedOut(call), timeoutMs);
  }

  get #currentTargets(): DialTargets {
    const address = this.#dialled;
    let targets = this.#targets.get(address);
    if (targets === undefined) {
      targets = new DialTargets(address, this.#dialling(address).lookup, () => this.#resolved(address));
      if (this.#seenAt !== undefined) targets.prefer(this.#seenAt);
      this.#targets.set(address, targets);
    }
    return targets;
  }

  #switchTo(address: string): void {
    this.#dialled = address;
    this.#logger = this.#peersLogger.child({ peer: this.handshake.to, address });
  }

  /** Dials again, at the next address if there are several. */
  #redial(): void {
    const addresses = this.#addresses;
    const dialled = this.#dialled;
    const next = addresses[(addresses.indexOf(dialled) + 1) % addresses.length];
    if (next !== undefined && next !== dialled) this.#switchTo(next);
    this.#dial();
  }

  #dial(): void {
    if (this.#closed) return;
    const targets = this.#currentTargets;
    void targets.refresh();
    void this.#tryRemembered();
    const { next } = targets;
    if (next !== undefined) {
      this.#connect(next);
      return;
    }
    this.#isResolving = true;
    this.#dialTimer = setTimeout(() => this.#failed(), this.#dialTimeoutMs);
  }

  async #tryRemembered(): Promise<void> {
    if (this.#recall === undefined || this.#seenAt !== undefined || this.#isRecalling) return;
    this.#isRecalling = true;
    const ip = await this.#recall(this.#dialled);
    this.#isRecalling = false;
    if (ip !== undefined && this.#seenAt === undefined) this.calledFrom(ip);
  }

  #resolved(address: string): void {
    if (!this.#isResolving || address !== this.#dialled) return;
    this.#forget();
    const { next } = this.#currentTargets;
    if (next === undefined) this.#failed();
    else this.#connect(next);
  }

  /** Every attempt has its own connection: the previous one may lead to a node that is not the peer. */
  #connect(target: string): void {
    this.#target = target;
    this.#channel.close();
    this.#channel = this.newClient();
    const method = service.exchange;
    const call = this.#channel.makeClientStreamRequest<Written<ExchangeRequest>, ExchangeResponse>(
      method.path,
      method.requestSerialize,
      method.responseDeserialize,
      handshakeMetadata(this.handshake),
      (error) => {
        if (error !== null && this.#call === call) {
          if (isRemoval(error, this.handshake)) this.#listener.onRemoved(error.details);
          else if (isDisownedRejection(error, this.handshake)) this.#listener.onDisowned(error.details);
        }
        this.#broken(
          call,
          error === null ? "the peer closed the stream" : peerProblem(error, this.#reached !== undefined),
        );
      },
    );
    call.on("metadata", (headers: Metadata) => {
      if (this.#call === call) {
        clearTimeout(this.#dialTimer);
        this.#reached = this.#dialled;
        this.#ended = false;
        this.#currentTargets.succeeded();
        if (this.#currentTargets.prefer(hostOf(target)) !== undefined) {
          this.#seenAt = hostOf(target);
          this.#onSeen?.(this.#seenAt);
        }
        if (this.#urgent === undefined) this.#openSideStreams(headers.get(FRAMES_KEY).length > 0);
      }
      this.#connected = this.#call === call;
      this.#redialMs = REDIAL_MIN_MS;
      this.#lastProblems.clear();
      this.#logger.info("connected to peer");
    });
    // The callback above handles errors. This listener only keeps them from crashing the process.
    call.on("error", () => undefined);
    this.#call = call;
    this.#queue = new SendQueue(call);
    this.#dialTimer = setTimeout(() => this.#dialTimedOut(call), this.#dialTimeoutMs);
  }

  #openSideStreams(takesFrames: boolean): void {
    const dialled = this.#dialled;
    const metadata = (): Metadata => {
      const made = handshakeMetadata(this.handshake);
      made.set(SIDE_KEY, "1");
      return made;
    };
    const open = (onMessagesLost: () => void, ...ways: Transport[]): SideStream =>
      new SideStream({ ways, dialTimeoutMs: this.#dialTimeoutMs, onMessagesLost });
    const lost = (): void => this.#listener.onMessagesLost();
    const broken = (): void => {
      this.#listener.onBroken();
      lost();
    };
    const byGrpc: Transport = (listener) => grpcCall(this.newClient(), metadata(), listener);
    const connect = takesFrames ? this.#dialling(dialled, this.#target).connect : undefined;
    if (connect === undefined) {
      this.#urgent = open(lost, byGrpc);
      return;
    }
    const inFrames: Transport = (listener) => new FramedCall(connect(), metadata(), listener);
    // Fall back to gRPC, in case a proxy between the nodes forwards only gRPC.
    this.#urgent = open(lost, inFrames, byGrpc);
    this.#framed = open(broken, inFrames, ({ onAccepted, onEnded }) =>
      byGrpc({
        onAccepted: () => {
          this.#logger.info(
            "cannot reach this peer with the frame protocol: falling back to gRPC, which is slower. Let any proxy between the nodes pass plain TCP, or set --peer-frames off",
          );
          onAccepted();
        },
        onEnded,
      }),
    );
  }

  /** Handles a dial timeout. */
  #dialTimedOut(call: ClientWritableStream<Written<ExchangeRequest>>): void {
    if (this.#call !== call) return;
    this.#broken(call, `no response within ${this.#dialTimeoutMs} ms`);
    call.cancel();
  }

  #broken(call: ClientWritableStream<Written<ExchangeRequest>>, problem: string): void {
    if (this.#call !== call) return;
    this.#currentTargets.failed(this.#target, problem);
    this.#failed();
  }

  #failed(): void {
    const { problem } = this.#currentTargets;
    const wasTaken = this.#connected;
    this.#forget();
    if (this.#closed) return;
    if (problem !== this.#lastProblems.get(this.#dialled)) {
      this.#lastProblems.set(this.#dialled, problem);
      this.#logger.warn({ problem }, "the link to a peer is down");
    }
    this.#listener.onBroken();
    this.#listener.onMessagesLost();
    if (wasTaken) {
      // The target worked until now, so it stays the first choice.
      this.#currentTargets.succeeded();
      this.#ended = true;
      this.#listener.onEnded();
    }
    // Retry the address that just worked first, because dialling another one may hang.
    this.#redialTimer = setTimeout(() => (wasTaken ? this.#dial() : this.#redial()), this.#redialMs);
    this.#redialMs = Math.min(this.#redialMs * 2, REDIAL_MAX_MS);
  }

  /** Forgets the current call. */
  #forget(): void {
    clearTimeout(this.#dialTimer);
    this.#call = undefined;
    this.#isResolving = false;
    this.#connected = false;
    this.#queue?.drop();
    this.#queue = undefined;
    this.#urgent?.close();
    this.#urgent = undefined;
    this.#framed?.close();
    this.#framed = undefined;
  }

  close(): void {
    this.#closed = true;
    clearTimeout(this.#redialTimer);
    const call = this.#call;
    this.#forget();
    call?.cancel();
    this.#channel.close();
  }
}
