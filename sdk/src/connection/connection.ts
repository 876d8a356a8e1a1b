import { type Client, connectivityState, type Metadata } from "@grpc/grpc-js";
import { bounds } from "../bounds.js";
import { closeChannel } from "../endpoints/channel.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import { mayBeForeign } from "../endpoints/rejections.js";
import type { QuorateError } from "../errors/quorate-error.js";
import { elapsedMs } from "../process/elapsed.js";
import { LightAbortController } from "../process/light-abort-controller.js";
import type { AddressRanking } from "./address-ranking.js";
import { Dial } from "./dial.js";
import { pingFailure } from "./ping.js";
import { type PingResult, SharedPing } from "./shared-ping.js";
import { conflicts, FEW_REQUESTS, mayFlood, type Traffic, traffic } from "./traffic.js";

const NEVER = Number.NEGATIVE_INFINITY;
/** Matches the `server` header of nginx, and of a common distribution of it. */
const NGINX = /^(nginx|openresty)/;

/**
 * One socket to one address, from its dial to its close. A broken connection is replaced, not reconnected.
 *
 * Its users report what they see. A connection is *doubted* while it is silent or rejecting. That is a reason
 * to dial another, but it stays available until then.
 *
 * Invariant: a connection that a node has accepted closes only with its client, or once it is retired and has
 * no user.
 */
export class Connection {
  readonly endpoint: string;
  readonly dial: Dial;
  /** Resolves when the dial has ended, with its error if it failed. */
  readonly dialled: Promise<QuorateError | undefined>;
  /** Undefined until the dial has succeeded. */
  respondedAtMs: number | undefined;
  /** Whether a request has had a response. A proxy completes handshakes for a stopped node too. */
  hasResponded = false;
  /**
   * Whether it leads to nginx, which makes a handshake with a node for each stream. Until `hasHeaders`, this
   * is inherited from the endpoint's earlier connections.
   */
  isThroughNginx = false;
  /** Whether a stream has received headers, which may be those of a proxy's error. */
  hasHeaders = false;
  /** When the last user left. */
  releasedAtMs = performance.now();
  readonly #pool: EndpointPool;
  readonly #ranking: AddressRanking;
  readonly #onUnused: () => void;
  readonly #closed = new LightAbortController();
  readonly #users = new Map<Traffic, number>();
  readonly #check = new SharedPing((signal) => this.#sendCheck(signal));
  readonly #confirmation = new SharedPing((signal) => pingFailure(this, this.#pool, true, signal));
  #isRetired = false;
  /** Whether it has had a rejection that another connection to the same endpoint might avoid. */
  #isRejecting = false;
  /** What its requests have shown. Only evidence of a quorum outweighs a rejection. */
  #outcome: "none" | "responses" | "quorum" | "rejection" = "none";
  /** Since when a check has had no response. */
  #checkedSinceMs: number | undefined;
  #congestedAtMs = NEVER;
  /** When the node last showed a quorum. */
  #quorumAtMs: number | undefined;

  constructor(pool: EndpointPool, endpoint: string, ranking: AddressRanking, onUnused: () => void) {
    this.endpoint = endpoint;
    this.#pool = pool;
    this.#ranking = ranking;
    this.#onUnused = onUnused;
    this.dial = new Dial(endpoint, ranking, pool.security, this.closed);
    this.dialled = this.dial.ended.then((error) => {
      if (error !== undefined) return error;
      this.respondedAtMs = performance.now();
      ranking.judge(this.dial.address, true);
      return undefined;
    });
  }

  /** @throws Error while the dial waits for DNS. */
  get channel(): Client {
    const { channel } = this.dial;
    if (channel === undefined) throw new Error(`${this.endpoint}: the connection has no channel yet`);
    return channel;
  }

  /** The duration of the TCP handshake in milliseconds. */
  get roundTripMs(): number {
    return this.dial.roundTripMs;
  }

  get isEstablished(): boolean {
    return this.respondedAtMs !== undefined;
  }

  get isReady(): boolean {
    return this.dial.channel?.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  /** Whether new calls may use the connection, now or after its dial. */
  get isUsable(): boolean {
    return !this.#isRetired && (!this.isEstablished || this.isReady);
  }

  get isUsed(): boolean {
    return this.#users.size > 0;
  }

  /** Whether a NAT may have forgotten the connection. */
  get isSilent(): boolean {
    return this.#untilSilentMs <= 0;
  }

  /**
   * Like `isSilent`, for a user that cannot wait for the whole of `silenceTimeoutMs`. The check's round trip
   * is part of `timeoutMs` if it fits, because any longer wait would cost the search another round.
   */
  isSilentAfter(timeoutMs: number): boolean {
    const limitMs = Math.max(timeoutMs, 2 * this.roundTripMs) + this.#pool.pacing.reconnectWindowMs;
    return this.checkedForMs >= limitMs;
  }

  /** For how long a check has had no response, in milliseconds. */
  get checkedForMs(): number {
    return this.#checkedSinceMs === undefined ? 0 : elapsedMs(this.#checkedSinceMs);
  }

  get #untilSilentMs(): number {
    if (this.#checkedSinceMs === undefined) return Number.POSITIVE_INFINITY;
    const limitMs = bounds.silenceTimeoutMs + this.#pool.pacing.reconnectWindowMs + 2 * this.roundTripMs;
    return limitMs - elapsedMs(this.#checkedSinceMs);
  }

  get isDoubted(): boolean {
    return this.#isRejecting || this.isSilent;
  }

  /** Whether a request should wait for `check`. A zone or a NAT fails several connections together. */
  get needsCheck(): boolean {
    return this.#checkedSinceMs !== undefined || this.#pool.isSuspect(this);
  }

  /** Whether some connection has started to fail since this one last showed a quorum. */
  get mayLackQuorum(): boolean {
    return this.#pool.isSuspect({ respondedAtMs: this.#quorumAtMs });
  }

  get isCongested(): boolean {
    return elapsedMs(this.#congestedAtMs) < bounds.redialMs;
  }

  /** Whether the connection is congested while it carries the application's watches. */
  get isFlooded(): boolean {
    return this.isCongested && [...this.#users.keys()].some(mayFlood);
  }

  /** Whether a node has spent a handshake on this connection, and the client has gained nothing so far. */
  get isFruitless(): boolean {
    if (!this.isEstablished) return this.closed.aborted ? this.dial.hasCost : this.dial.isAccepted;
    if (this.#outcome === "none" && (this.isUsed || this.closed.aborted)) return true;
    return this.#outcome === "rejection" || this.isSilent;
  }

  get showsQuorum(): boolean {
    return this.#outcome === "quorum" && !this.isSilent;
  }

  /** When a check last overtook an earlier one. */
  get overtakenAtMs(): number {
    return this.#check.overtakenAtMs;
  }

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  /** Whether `wanted` can share the connection with its users. */
  admits(wanted: Traffic): boolean {
    for (const [user, count] of this.#users) {
      const load = user.kind === "calls" && count > FEW_REQUESTS ? traffic.bulkCalls : user;
      if (conflicts(load, wanted, this)) return false;
    }
    return true;
  }

  receivedHeaders(headers: Metadata): void {
    this.hasHeaders = true;
    this.isThroughNginx = NGINX.test(String(headers.get("server")));
  }

  /** Records any response of a node. */
  responded(): void {
    this.#checkedSinceMs = undefined;
    this.hasResponded = true;
    this.respondedAtMs = performance.now();
  }

  /** Records a response that its user wanted. `showsQuorum`: a node that is cut off could not send it. */
  served(showsQuorum: boolean): void {
    this.responded();
    if (showsQuorum) {
      this.#quorumAtMs = this.respondedAtMs;
      this.#outcome = "quorum";
      this.#isRejecting = false;
    } else if (this.#outcome === "none") this.#outcome = "responses";
  }

  /**
   * Records that the node did not serve a request. Another connection may reach another node, or present a
   * renewed certificate. A member's own name may have moved to another address.
   */
  rejected(error: QuorateError): void {
    const isOfIdentity = mayBeForeign(error) || error.code === "PERMISSION_DENIED";
    const isOfNode = error.code === "NO_QUORUM" || error.code === "UNAVAILABLE";
    // A connection that breaks after it has served was worth its handshake.
    const hasServed = this.#outcome === "quorum" || this.#outcome === "responses";
    if (hasServed && !this.isReady) return;
    if (isOfIdentity || isOfNode) this.#outcome = "rejection";
    const mayNewConnectionHelp = isOfIdentity || (isOfNode && !this.#pool.isOneNode(this.endpoint));
    if (!mayNewConnectionHelp) return;
    this.#isRejecting = true;
    this.#ranking.judge(this.dial.address, false);
  }

  markSilent(): void {
    this.#checkedSinceMs = NEVER;
  }

  /** Records that a response is overdue while other data arrives. */
  markCongested(): void {
    this.#congestedAtMs = performance.now();
  }

  /** Resolves with an error unless a node responds. */
  async check(): Promise<QuorateError | undefined> {
    const failure = await this.#check.run(this.#pool.pacing.redialMs);
    return failure?.fromServer === false ? failure.error : undefined;
  }

  /** Resolves with an error unless a node confirms that it can serve a linearizable read. */
  async confirmQuorum(): Promise<QuorateError | undefined> {
    const failure = await this.#confirmation.run(this.#pool.pacing.redialMs);
    if (failure === undefined) this.#quorumAtMs = performance.now();
    return failure?.error;
  }

  /** A ping keeps the process alive, so an unwanted check runs only until it has shown a silence. */
  limitCheck(): void {
    const leftMs = this.#checkedSinceMs === undefined ? 0 : Math.max(0, this.#untilSilentMs);
    this.#check.cancelAfter(leftMs, () => this.isUsed);
  }

  async #sendCheck(signal: AbortSignal): Promise<PingResult> {
    this.#checkedSinceMs ??= performance.now();
    const failure = await pingFailure(this, this.#pool, false, signal);
    // Even a proxy's error shows that the connection is not lost.
    if (!signal.aborted && this.isUsable) this.#checkedSinceMs = undefined;
    return failure;
  }

  /** Keeps the connection open until `release` is called. */
  hold(user: Traffic): void {
    this.#users.set(user, (this.#users.get(user) ?? 0) + 1);
  }

  release(user: Traffic): void {
    const count = this.#users.get(user) ?? 0;
    if (count > 1) this.#users.set(user, count - 1);
    else this.#users.delete(user);
    if (this.isUsed) return;
    this.releasedAtMs = performance.now();
    this.#confirmation.cancel();
    if (this.#isRetired) this.close();
    this.#onUnused();
  }

  /** Makes new calls use another connection. */
  retire(): void {
    this.#isRetired = true;
    if (!this.isUsed) this.close();
  }

  /** Closes the connection. Calls that still run get `closeTimeoutMs` to finish. */
  close(): void {
    if (this.closed.aborted) return;
    this.#isRetired = true;
    this.#closed.abort();
    const graceMs = this.isUsed ? bounds.closeTimeoutMs : bounds.silenceTimeoutMs;
    if (this.dial.channel !== undefined) closeChannel(this.dial.channel, this.isEstablished ? graceMs : 0);
  }
}
