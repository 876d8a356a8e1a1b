import { type Client, connectivityState } from "@grpc/grpc-js";
import { type ChannelUse, channelReady, openChannel } from "../endpoints/channel.js";
import type { ChannelSecurity } from "../endpoints/channel-security.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import type { QuorateError } from "../errors/quorate-error.js";
import { LightAbortController } from "../process/light-abort-controller.js";
import { pauseUnlessAborted } from "../process/retry.js";

/**
 * One connection to a node, from its dial to its close. A broken connection is replaced, not reconnected.
 *
 * Invariant: an established connection closes only with its client, or once it is retired and has no user.
 */
export class Connection {
  readonly endpoint: string;
  readonly channel: Client;
  /** Resolves when the dial has ended, with its error if it failed. */
  readonly dialled: Promise<QuorateError | undefined>;
  /** The duration of the TCP handshake in milliseconds. */
  roundTripMs = 0;
  /** Since when the dial, or a request that could also use another connection, has had no response. */
  pendingSinceMs: number | undefined = performance.now();
  /** Undefined until the dial has succeeded. */
  respondedAtMs: number | undefined;
  /** When the dial failed, unless the client gave it up. */
  failedAtMs: number | undefined;
  /** Called if the TCP handshake takes longer than a near node's would. */
  onDistant: (() => void) | undefined;
  readonly #closed = new LightAbortController();
  #users = 0;
  #isRetired = false;

  /** The dial starts after `delayMs`. */
  constructor(pool: EndpointPool, endpoint: string, security: ChannelSecurity, use: ChannelUse, delayMs = 0) {
    this.endpoint = endpoint;
    this.channel = openChannel(endpoint, security, use, this);
    const dial = () => channelReady(this.channel, endpoint, pool.pacing.attemptTimeoutMs);
    this.dialled = (delayMs > 0 ? pauseUnlessAborted(delayMs, this.closed).then(dial) : dial()).then(
      (error) => {
        if (error === undefined) {
          this.responded();
          pool.proximity.measured(this);
        } else if (!this.#isRetired) {
          this.failedAtMs = performance.now();
          pool.failed(endpoint, this.failedAtMs);
          this.retire();
        }
        return error;
      },
    );
  }

  get isReady(): boolean {
    return this.channel.getChannel().getConnectivityState(false) === connectivityState.READY;
  }

  /** Whether new calls may use the connection, now or after its dial. */
  get isUsable(): boolean {
    return !this.#isRetired && (this.respondedAtMs === undefined || this.isReady);
  }

  /** Whether nobody waits for the connection's pending dial. */
  get isAbandoned(): boolean {
    return this.#users === 0 && this.respondedAtMs === undefined;
  }

  get closed(): AbortSignal {
    return this.#closed.signal;
  }

  responded(): void {
    this.pendingSinceMs = undefined;
    this.respondedAtMs = performance.now();
  }

  /** Keeps the connection open until `release` is called. */
  hold(): void {
    this.#users += 1;
  }

  release(): void {
    this.#users -= 1;
    if (this.#isRetired) this.retire();
  }

  /** Makes new calls use another connection. A dial that is still pending fails. */
  retire(): void {
    this.#isRetired = true;
    if (this.#users === 0 || this.respondedAtMs === undefined) this.close();
  }

  /** Closes a retired connection. grpc-js fails the calls that still run at its next HTTP/2 ping. */
  close(): void {
    if (this.closed.aborted) return;
    this.#closed.abort();
    this.channel.close();
  }
}
