import type { Socket } from "node:net";
import { Client, connectivityState, Metadata } from "@grpc/grpc-js";
import { connectionProblem } from "#proto";
import { bounds } from "../bounds.ts";
import { duration } from "../errors/duration.ts";
import { Unavailable } from "../errors/quorate-error.ts";
import { Deadline } from "../process/deadline.ts";
import type { ChannelSettings } from "./channel-security.ts";
import { observingDials } from "./dials.ts";
import { targetOf } from "./name-resolver.ts";
import type { TlsSource } from "./tls-source.ts";

/** The maximum size of a sent or received message, in bytes: twice the server's limit. */
const MESSAGE_BYTES_MAX = 32 * 1024 * 1024;
/** The HTTP/2 flow control window. Half of it exceeds what TCP's default buffers carry in a round trip. */
const WINDOW_BYTES = 8 * 1024 * 1024;
/**
 * HTTP/2 pings keep proxies and NATs open, and find a spare whose peer has vanished. A ping's response can
 * queue behind a page of 4 MiB, which arrives within the timeout at 1.2 Mbit/s.
 */
const PING = { intervalMs: 20_000, timeoutMs: 30_000 };
/** The timeout for retrieving a failed channel's error, which is already known locally. */
const ERROR_TIMEOUT_MS = 100;

/**
 * The longest wait for a TCP connection, in milliseconds. The kernel's retransmissions slow down after a
 * second, so a new attempt finds a healed network sooner.
 */
const CONNECT_TIMEOUT_MS = 2_000;

/** The latest socket of each channel. */
const sockets = new WeakMap<Client, Socket>();
const tlsSources = new WeakMap<Client, TlsSource>();

/** Receives the timing of a channel's TCP handshake. */
export interface Handshake {
  /** Whether it has completed. From then on, a node may be working on the connection. */
  isAccepted: boolean;
  roundTripMs: number;
  /** Called if it takes longer than a near node's would. */
  readonly onDistant: (() => void) | undefined;
}

function timeHandshake(socket: Socket, handshake: Handshake): void {
  const startedAtMs = performance.now();
  // The deadline passes only after the sockets were polled, so a busy client sees no near node as distant.
  const deadline = new Deadline(bounds.nearMs, () => handshake.onDistant?.());
  socket.once("close", () => deadline.cancel());
  socket.once("connect", () => {
    const elapsedMs = performance.now() - startedAtMs;
    handshake.isAccepted = true;
    handshake.roundTripMs = deadline.passed ? elapsedMs : Math.min(elapsedMs, bounds.nearMs);
    deadline.cancel();
  });
}

/** The bytes received on the channel's current connection. */
export function receivedBytes(channel: Client): number {
  return sockets.get(channel)?.bytesRead ?? 0;
}

/**
 * Opens a channel with one socket to `address`, which is one of the endpoint's. TLS verifies the endpoint's
 * name. Only calls and an unaccepted TCP connection keep the process alive.
 */
export function openChannel(
  endpoint: string,
  address: string,
  { credentials, options, tls }: ChannelSettings,
  handshake: Handshake,
): Client {
  const observed = observingDials(credentials, (socket) => {
    sockets.set(channel, socket);
    socket.unref();
    timeHandshake(socket, handshake);
  });
  const channel: Client = new Client(targetOf(address), observed, {
    ...options,
    "grpc.default_authority": endpoint,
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
    "grpc.keepalive_time_ms": PING.intervalMs,
    "grpc.keepalive_timeout_ms": PING.timeoutMs,
    "grpc.keepalive_permit_without_calls": 1,
  });
  if (tls !== undefined) tlsSources.set(channel, tls);
  return channel;
}

/** Closes a channel, and destroys its socket after `graceMs`. A hung node would never close its half. */
export function closeChannel(channel: Client, graceMs: number): void {
  channel.close();
  const socket = sockets.get(channel);
  if (graceMs === 0) socket?.destroy();
  if (socket === undefined || socket.destroyed) return;
  const timer = setTimeout(() => socket.destroy(), graceMs).unref();
  socket.once("close", () => clearTimeout(timer));
}

export function closedError(endpoint: string): Unavailable {
  return new Unavailable(`${endpoint}: the client closed the connection`);
}

/** The error for a channel whose dial or request has had no response for `afterMs`. */
export function silenceError(client: Client, endpoint: string, afterMs: number): Unavailable {
  const isReady = client.getChannel().getConnectivityState(false) === connectivityState.READY;
  const missing = isReady ? "no response" : "no connection";
  const reason = tlsSources.get(client)?.problem ?? `${missing} within ${duration(afterMs)}`;
  return new Unavailable(`${endpoint}: ${reason}`);
}

/**
 * Resolves once the channel is connected, or with an error on the first connection failure or after
 * `timeoutMs`. In contrast, grpc-js's waitForReady keeps retrying a refused connection.
 */
export function channelReady(
  client: Client,
  endpoint: string,
  timeoutMs: number,
): Promise<Unavailable | undefined> {
  const channel = client.getChannel();
  return new Promise((resolve) => {
    const giveUp = (afterMs: number): void => resolve(silenceError(client, endpoint, afterMs));
    const connectMs = Math.min(timeoutMs, CONNECT_TIMEOUT_MS);
    let deadline = new Deadline(connectMs, () => {
      if (sockets.get(client)?.connecting !== false) giveUp(connectMs);
      else deadline = new Deadline(timeoutMs - connectMs, () => giveUp(timeoutMs)).unref();
    }).unref();
    const check = (): void => {
      if (deadline.passed) return;
      // Do not ask a closed channel to connect: grpc-js would dial once more, and nobody would close that
      // connection.
      const closed = channel.getConnectivityState(false) === connectivityState.SHUTDOWN;
      const state = closed ? connectivityState.SHUTDOWN : channel.getConnectivityState(true);
      if (state === connectivityState.IDLE || state === connectivityState.CONNECTING) {
        // The timeout is enforced by our own deadline, not by this watcher.
        channel.watchConnectivityState(state, Number.POSITIVE_INFINITY, check);
        return;
      }
      deadline.cancel();
      if (state === connectivityState.READY) resolve(undefined);
      else if (closed) resolve(closedError(endpoint));
      else void failureOf(client).then((reason) => resolve(new Unavailable(`${endpoint}: ${reason}`)));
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
        const details = error?.details ?? "cannot connect";
        resolve(tlsSources.get(client)?.explain(details) ?? connectionProblem(details));
      },
    );
    // Limit the wait: the channel may already be reconnecting, which would block the call.
    const deadline = new Deadline(ERROR_TIMEOUT_MS, () => call.cancel());
  });
}
