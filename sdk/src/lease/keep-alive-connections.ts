import type { Client } from "@grpc/grpc-js";
import { grpcServiceDefinition, type KeepAliveRequest, LeaseService } from "@quorate/proto";
import { bounds } from "../bounds.js";
import { sendUnary } from "../calls/unary-attempt.js";
import { channelReady, openChannel } from "../endpoints/channel.js";
import type { ChannelSecurity } from "../endpoints/channel-security.js";
import { QuorateError, Unavailable } from "../errors/quorate-error.js";
import type { CallFailure } from "../errors/wire-error.js";

const { keepAlive } = grpcServiceDefinition(LeaseService);

/** The result of one call. */
export type KeepAliveResult =
  | {
      readonly kind: "answered";
      /** TTL of each lease, in order; 0 for one that does not exist. */
      readonly ttlsMs: readonly number[];
      /** The history ID in the response; "" for none. */
      readonly history: string;
    }
  | { readonly kind: "failed"; readonly failure: CallFailure };

/** The result of a keepalive on the session's stream: the TTLs in order, or the failure. */
export type StreamKeepAliveResult = readonly number[] | CallFailure;

/**
 * Sends a keepalive on the session's stream. Never rejects; without a response, it resolves when the stream
 * ends.
 */
export type SendOnStream = (leaseIds: readonly bigint[]) => Promise<StreamKeepAliveResult>;

/** The parts of the client's session that keepalives use. */
export interface RenewedSession {
  /** The session's stream, if it is connected to that endpoint and has few pending requests. */
  readonly idleStream: (endpoint: string) => SendOnStream | undefined;
  readonly secret: string;
}

/**
 * How long, in milliseconds, a connection may be unused before it is closed, if the session's stream carries
 * the keepalives.
 */
const UNUSED_MS = 60_000;

interface Call {
  readonly startedAtMs: number;
  readonly stop: AbortController;
}

/** A connection to an endpoint, with its pending calls. */
class KeepAliveConnection {
  readonly channel: Client;
  readonly calls = new Set<Call>();
  /** When the connection last received a response. */
  heardAtMs = Number.NEGATIVE_INFINITY;
  usedAtMs = 0;
  /** Set once the connection must not be used for further calls. */
  broken = false;

  constructor(endpoint: string, security: ChannelSecurity) {
    this.channel = openChannel(endpoint, security);
  }

  /** The start time of the oldest pending call since the last response; undefined if there is none. */
  get silentSinceMs(): number | undefined {
    for (const { startedAtMs } of this.calls) if (startedAtMs >= this.heardAtMs) return startedAtMs;
    return undefined;
  }
}

/**
 * Carries keepalives so that they never queue behind other traffic. They use the session's stream while it
 * has few pending requests, which is much cheaper than a call and needs no connection. Otherwise they use a
 * dedicated connection per endpoint, and open another if a call gets no response for long, since the
 * connection may be dead while the node is alive. A pending call runs until its timeout, since a late
 * response still counts.
 */
export class KeepAliveConnections {
  /** The connections of each endpoint, newest last. */
  readonly #connections = new Map<string, KeepAliveConnection[]>();
  readonly #security: ChannelSecurity;
  readonly #session: Partial<RenewedSession>;
  #closed = false;

  constructor(security: ChannelSecurity, session: Partial<RenewedSession>) {
    this.#security = security;
    this.#session = session;
  }

  /**
   * Sends a keepalive for one or more leases. Opens a new connection if the newest one has been unresponsive
   * for `freshAfterMs`, so at most one is opened per such interval. `history` is the leases' history ID, or
   * "" if there is none. Never rejects.
   */
  async send(
    endpoint: string,
    leaseIds: readonly bigint[],
    history: string,
    timeoutMs: number,
    freshAfterMs: number,
  ): Promise<KeepAliveResult> {
    const startedAtMs = performance.now();
    const sendOnStream = this.#session.idleStream?.(endpoint);
    if (sendOnStream !== undefined) {
      const answer = await sendOnStream(leaseIds);
      this.#closeUnused(endpoint);
      return "error" in answer
        ? { kind: "failed", failure: answer }
        : { kind: "answered", ttlsMs: answer, history };
    }
    const connection = this.#connectionTo(endpoint, startedAtMs, freshAfterMs);
    const call: Call = { startedAtMs, stop: new AbortController() };
    connection.calls.add(call);
    connection.usedAtMs = startedAtMs;
    try {
      await channelReady(connection.channel, endpoint, Math.min(timeoutMs, bounds.sharedDialMs));
      const leftMs = timeoutMs - (performance.now() - startedAtMs);
      const answer = await this.#tryEndpoint(connection, call, endpoint, leaseIds, history, leftMs);
      if (answer.kind === "answered" || answer.failure.fromServer) connection.heardAtMs = performance.now();
      return answer;
    } catch (error) {
      if (!(error instanceof QuorateError)) throw error;
      connection.broken = true;
      return { kind: "failed", failure: { error, fromServer: false } };
    } finally {
      connection.calls.delete(call);
      this.#tidy(endpoint);
    }
  }

  #closeUnused(endpoint: string): void {
    const nowMs = performance.now();
    for (const each of this.#connections.get(endpoint) ?? []) {
      if (nowMs - each.usedAtMs >= UNUSED_MS) each.broken = true;
    }
    this.#tidy(endpoint);
  }

  /** Makes the next keepalive to the endpoint use a new connection. */
  retire(endpoint: string): void {
    for (const connection of this.#connections.get(endpoint) ?? []) connection.broken = true;
    this.#tidy(endpoint);
  }

  /** Closes idle connections to all other endpoints. */
  keepOnly(endpoints: readonly (string | undefined)[]): void {
    for (const [other, connections] of [...this.#connections]) {
      if (endpoints.includes(other) || connections.some(({ calls }) => calls.size > 0)) continue;
      this.#connections.delete(other);
      for (const { channel } of connections) channel.close();
    }
  }

  close(): void {
    this.#closed = true;
    for (const { channel, calls } of [...this.#connections.values()].flat()) {
      for (const { stop } of calls) stop.abort();
      channel.close();
    }
    this.#connections.clear();
  }

  #connectionTo(endpoint: string, nowMs: number, freshAfterMs: number): KeepAliveConnection {
    const connections = this.#connections.get(endpoint) ?? [];
    const newest = connections.at(-1);
    if (newest !== undefined && !newest.broken && nowMs - (newest.silentSinceMs ?? nowMs) < freshAfterMs) {
      return newest;
    }
    const fresh = new KeepAliveConnection(endpoint, this.#security);
    connections.push(fresh);
    this.#connections.set(endpoint, connections);
    return fresh;
  }

  /** Closes idle connections to the endpoint, keeping only the newest one unless it is broken. */
  #tidy(endpoint: string): void {
    const connections = this.#connections.get(endpoint);
    if (connections === undefined) return;
    const newest = connections.at(-1);
    const isOver = (each: KeepAliveConnection): boolean =>
      each.calls.size === 0 && (each !== newest || each.broken);
    for (const connection of connections) if (isOver(connection)) connection.channel.close();
    const left = connections.filter((each) => !isOver(each));
    if (left.length > 0) this.#connections.set(endpoint, left);
    else this.#connections.delete(endpoint);
  }

  async #tryEndpoint(
    { channel }: KeepAliveConnection,
    call: Call,
    endpoint: string,
    leaseIds: readonly bigint[],
    history: string,
    timeoutMs: number,
  ): Promise<KeepAliveResult> {
    if (this.#closed) throw new Unavailable(`${endpoint}: the client is closed`);
    const request: KeepAliveRequest = { $typeName: "quorate.v1.KeepAliveRequest", leaseIds: [...leaseIds] };
    const bytes = keepAlive.requestSerialize(request);
    const { signal } = call.stop;
    const { secret: sessionSecret } = this.#session;
    const sent = { method: keepAlive, request, bytes, timeoutMs, signal, history, sessionSecret };
    const attempt = await sendUnary(channel, endpoint, sent);
    if (attempt.kind === "failed") return attempt;
    const { history: reported, response } = attempt;
    return { kind: "answered", ttlsMs: response.ttlsMs.map(Number), history: reported };
  }
}
