import { Client, connectivityState, Metadata } from "@grpc/grpc-js";
import { connectionProblem, endingSilentConnections } from "@quorate/proto";
import { duration } from "../errors/duration.js";
import { Unavailable } from "../errors/quorate-error.js";
import { Deadline } from "../process/deadline.js";
import type { ChannelSecurity } from "./channel-security.js";
import { nextDial } from "./dials.js";
import { isUnresolved, targetOf } from "./name-resolver.js";

/** The maximum size of a sent or received message, in bytes: twice the server's limit. */
const MESSAGE_BYTES_MAX = 32 * 1024 * 1024;
/**
 * The HTTP/2 flow control window, in bytes. With the default of 64 KiB, a long list would take dozens of
 * round trips. A server may have to buffer this much for each client that does not read.
 */
const WINDOW_BYTES = 1024 * 1024;
/** HTTP/2 pings find a peer that vanished without closing its connection. */
const PING_INTERVAL_MS = 5_000;
const PING_TIMEOUT_MS = 8_000;
/** The timeout for retrieving a failed channel's error, which is already known locally. */
const FAILURE_TOLD_MS = 100;

/**
 * Opens a channel with a dedicated connection to one endpoint, so that channels cannot block each other. A
 * closed channel does not keep the process alive. `security` comes from the client's endpoint pool.
 */
export function openChannel(endpoint: string, security: ChannelSecurity): Client {
  const { credentials, options } = security(endpoint);
  return new Client(targetOf(endpoint), endingSilentConnections(credentials, nextDial), {
    ...options,
    "grpc.use_local_subchannel_pool": 1,
    "grpc.enable_channelz": 0,
    // Disable gRPC's retries: only the SDK knows which requests are safe to resend.
    "grpc.enable_retries": 0,
    // Ignore `http_proxy`, which could make a local cluster unreachable.
    "grpc.enable_http_proxy": 0,
    "grpc.service_config_disable_resolution": 1,
    "grpc-node.flow_control_window": WINDOW_BYTES,
    "grpc.max_send_message_length": MESSAGE_BYTES_MAX,
    "grpc.max_receive_message_length": MESSAGE_BYTES_MAX,
    "grpc.keepalive_time_ms": PING_INTERVAL_MS,
    "grpc.keepalive_timeout_ms": PING_TIMEOUT_MS,
    "grpc.initial_reconnect_backoff_ms": 100,
    "grpc.max_reconnect_backoff_ms": 1_000,
  });
}

/**
 * Resolves once the channel is connected. Rejects with Unavailable on the first connection failure or after
 * `timeoutMs`. In contrast, grpc-js's waitForReady keeps retrying a refused connection.
 */
export function channelReady(client: Client, endpoint: string, timeoutMs: number): Promise<void> {
  const channel = client.getChannel();
  return new Promise((resolve, reject) => {
    const deadline = new Deadline(timeoutMs, () => {
      const missing = isUnresolved(endpoint) ? "no response from DNS" : "no connection";
      reject(new Unavailable(`${endpoint}: ${missing} within ${duration(timeoutMs)}`));
    });
    const check = (): void => {
      if (deadline.passed) return;
      // Do not ask a closed channel to connect: grpc-js would dial once more, and nobody would close that
      // connection.
      const closed = channel.getConnectivityState(false) === connectivityState.SHUTDOWN;
      const state = closed ? connectivityState.SHUTDOWN : channel.getConnectivityState(true);
      switch (state) {
        case connectivityState.READY:
          deadline.cancel();
          resolve();
          return;
        case connectivityState.SHUTDOWN:
          deadline.cancel();
          reject(new Unavailable(`${endpoint}: the client closed the connection`));
          return;
        case connectivityState.TRANSIENT_FAILURE:
          deadline.cancel();
          void failureOf(client).then((reason) => reject(new Unavailable(`${endpoint}: ${reason}`)));
          return;
        default:
          // Check again on the next state change. The timeout is enforced by our own deadline, not by this
          // watcher.
          channel.watchConnectivityState(state, Date.now() + deadline.leftMs, check);
      }
    };
    check();
  });
}

/**
 * Finds out why a channel could not connect. grpc-js reports the reason only to calls, so this makes one,
 * which fails before anything is sent.
 */
function failureOf(client: Client): Promise<string> {
  return new Promise((resolve) => {
    const nothing = Buffer.alloc(0);
    const call = client.makeUnaryRequest(
      "/",
      () => nothing,
      () => nothing,
      nothing,
      new Metadata(),
      {},
      (error) => {
        deadline.cancel();
        resolve(connectionProblem(error?.details ?? "cannot connect"));
      },
    );
    // Limit the wait: the channel may already be reconnecting, which would block the call.
    const deadline = new Deadline(FAILURE_TOLD_MS, () => call.cancel());
  });
}

/**
 * Whether the channel is trying to connect. After a failure it goes on trying, but reports TRANSIENT_FAILURE.
 */
function isDialled(client: Client): boolean {
  const state = client.getChannel().getConnectivityState(false);
  return state === connectivityState.CONNECTING || state === connectivityState.TRANSIENT_FAILURE;
}

function hasFailed(client: Client): boolean {
  return client.getChannel().getConnectivityState(false) === connectivityState.TRANSIENT_FAILURE;
}

interface Cached {
  readonly channel: Client;
  /** When the channel started to connect. Its internal retries do not reset this. */
  dialledAtMs: number;
}

/** One shared channel per endpoint, for unary calls. */
export class ChannelCache {
  readonly #security: ChannelSecurity;
  readonly #dialTimeoutMs: number;
  readonly #cached = new Map<string, Cached>();

  /** `dialTimeoutMs` is the time after which a pending dial is abandoned. */
  constructor(security: ChannelSecurity, dialTimeoutMs: number) {
    this.#security = security;
    this.#dialTimeoutMs = dialTimeoutMs;
  }

  /**
   * Returns the endpoint's channel once it is connected. A slow connection attempt is abandoned and the next
   * call dials again, because after a partition heals the kernel may take many seconds to retransmit. A
   * `hurried` call skips the channel's reconnect backoff.
   * @throws Unavailable if connecting fails or takes longer than `timeoutMs`.
   */
  async connected(endpoint: string, timeoutMs: number, hurried = false): Promise<Client> {
    const before = hurried ? this.#cached.get(endpoint) : undefined;
    if (before !== undefined && hasFailed(before.channel)) this.#drop(endpoint, before);
    const cached = this.#get(endpoint);
    const { channel } = cached;
    if (!isDialled(channel)) cached.dialledAtMs = performance.now();
    try {
      await channelReady(channel, endpoint, timeoutMs);
      return channel;
    } catch (error) {
      const lastedMs = performance.now() - cached.dialledAtMs;
      if (isDialled(channel) && lastedMs >= this.#dialTimeoutMs) this.#drop(endpoint, cached);
      throw error;
    }
  }

  /**
   * Evicts the channel so that later calls reconnect, since the endpoint may now route to a different node.
   */
  retire(endpoint: string, channel: Client): void {
    if (this.#cached.get(endpoint)?.channel !== channel) return;
    this.#cached.delete(endpoint);
    // Delay the close: it lets in-flight calls finish, but would fail calls that are about to start.
    setTimeout(() => channel.close(), this.#dialTimeoutMs).unref();
  }

  #get(endpoint: string): Cached {
    let cached = this.#cached.get(endpoint);
    if (cached === undefined) {
      cached = { channel: openChannel(endpoint, this.#security), dialledAtMs: performance.now() };
      this.#cached.set(endpoint, cached);
    }
    return cached;
  }

  #drop(endpoint: string, cached: Cached): void {
    if (this.#cached.get(endpoint) === cached) this.#cached.delete(endpoint);
    cached.channel.close();
  }

  close(): void {
    for (const { channel } of this.#cached.values()) channel.close();
    this.#cached.clear();
  }
}
