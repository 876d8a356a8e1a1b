import { EventEmitter } from "node:events";
import { create, type MessageInitShape } from "@bufbuild/protobuf";
import { type Client, connectivityState, Metadata, status } from "@grpc/grpc-js";
import { vi } from "vitest";
import { ErrorCode, SessionReplySchema, type SessionRequest } from "#proto";
import * as channels from "../src/endpoints/channel.ts";
import * as names from "../src/endpoints/name-resolver.ts";
import { Unavailable } from "../src/errors/quorate-error.ts";
import { trailer } from "./wire-errors.ts";

/** `dark` completes no dial, `hung` responds to nothing after the dial, and `partitioned` has no quorum. */
export const faults = ["down", "dark", "hung", "partitioned", "foreign"] as const;
export type Health = "healthy" | (typeof faults)[number];
export const MEMBERS = ["10.0.0.1:1", "10.0.0.2:1", "10.0.0.3:1"];

/** A session stream. */
class ScriptedCall extends EventEmitter {
  readonly endpoint: string;
  readonly #network: ScriptedNetwork;
  #redelivery: NodeJS.Timeout | undefined;

  constructor(network: ScriptedNetwork, endpoint: string) {
    super();
    this.#network = network;
    this.endpoint = endpoint;
  }

  write(request: SessionRequest): boolean {
    const { hello, operations, close } = request;
    const { healthOf, latencyMs, sessions, ttlMs, streams } = this.#network;
    const health = healthOf(this.endpoint);
    const reject = (code: ErrorCode): boolean =>
      this.emit("status", { code: status.UNAVAILABLE, details: health, metadata: trailer(code) });
    if (hello && health === "partitioned") setTimeout(reject, 500, ErrorCode.NO_QUORUM);
    if (hello && health === "foreign") setTimeout(reject, latencyMs, ErrorCode.HISTORY_CHANGED);
    // As with TCP, a hello is not lost: the node reads it once it has recovered.
    if (hello && (health === "hung" || health === "dark"))
      this.#redelivery = setTimeout(() => this.write(request), 1_000);
    if (health !== "healthy" || close) return true;
    if (hello) streams.add(this);
    const counts = { sessions: BigInt(sessions), clusterSessions: BigInt(sessions) };
    const welcome = { sessionId: 7n, ttlMs: BigInt(ttlMs), heartbeats: true, ...counts };
    const result = { case: "keepAlive" as const, value: { ttlsMs: [BigInt(ttlMs)] } };
    const results = operations.map(({ sequence }) => ({ sequence, result }));
    if (!hello) this.reply({ heartbeat: { nextMs: latencyMs, hasRequests: true } });
    setTimeout(() => this.reply(hello ? { welcome, endpoints: MEMBERS } : { results }), latencyMs);
    return true;
  }

  reply(reply: MessageInitShape<typeof SessionReplySchema>): void {
    this.emit("data", create(SessionReplySchema, reply));
  }

  break(): void {
    this.emit("status", { code: status.UNAVAILABLE, details: "broken", metadata: new Metadata() });
  }

  end(): void {
    this.cancel();
  }

  cancel(): void {
    clearTimeout(this.#redelivery);
    this.#network.streams.delete(this);
  }
}

/**
 * Replaces gRPC's channels, so that a session runs under fake timers. Of the unary calls, only pings get a
 * response, so only the session's stream can renew it.
 */
export class ScriptedNetwork {
  healthOf = (_endpoint: string): Health => "healthy";
  addressesOf = (endpoint: string): string[] => [endpoint];
  /** The durations of a response, a dial and its TCP handshake. */
  latencyMs = 5;
  dialMs = 1;
  roundTripMs = 0;
  sessions = 1;
  ttlMs = 10_000;
  /** The address of every dial so far. */
  readonly dials: string[] = [];
  readonly open = new Set<Client>();
  /** The open streams whose hello a healthy node has received. */
  readonly streams = new Set<ScriptedCall>();

  constructor() {
    vi.spyOn(names, "resolveEndpoint").mockImplementation((endpoint, listener) => {
      listener(this.addressesOf(endpoint));
      return () => undefined;
    });
    const addresses = new WeakMap<Client, string>();
    const ready = new WeakSet<Client>();
    vi.spyOn(channels, "openChannel").mockImplementation((_name, endpoint, _security, handshake) => {
      const { READY, CONNECTING } = connectivityState;
      const channel = {
        getChannel: () => ({
          getConnectivityState: () => {
            if (this.healthOf(endpoint) === "down") ready.delete(channel);
            return ready.has(channel) ? READY : CONNECTING;
          },
        }),
        makeBidiStreamRequest: () => new ScriptedCall(this, endpoint),
        makeUnaryRequest: (
          _path: string,
          _encode: unknown,
          _decode: unknown,
          request: object,
          ...rest: unknown[]
        ) => this.#unary(endpoint, request, rest.at(-1) as (error: null) => void),
        close: () => this.open.delete(channel),
      } as unknown as Client;
      handshake.isAccepted = !["dark", "down"].includes(this.healthOf(endpoint));
      handshake.roundTripMs = this.roundTripMs;
      if (this.healthOf(endpoint) === "dark") setTimeout(() => handshake.onDistant?.(), 10);
      addresses.set(channel, endpoint);
      this.dials.push(endpoint);
      this.open.add(channel);
      return channel;
    });
    vi.spyOn(channels, "channelReady").mockImplementation(async (channel, endpoint, timeoutMs) => {
      const health = this.healthOf(addresses.get(channel) ?? endpoint);
      const delayMs = health === "dark" ? timeoutMs : health === "down" ? 1 : this.dialMs;
      await new Promise((resolve) => setTimeout(resolve, Math.min(delayMs, timeoutMs)));
      if (health === "down" || delayMs >= timeoutMs || !this.open.has(channel))
        return new Unavailable(health);
      ready.add(channel);
      return undefined;
    });
  }

  #unary(endpoint: string, request: object, done: (error: null) => void): EventEmitter {
    const health = this.healthOf(endpoint);
    const isAlive = health === "partitioned" || health === "foreign";
    const responds = "confirm" in request && (health === "healthy" || (isAlive && !request.confirm));
    const timer = responds ? setTimeout(done, this.dialMs, null) : undefined;
    const cancel = (): void => {
      clearTimeout(timer);
      done(null);
    };
    return Object.assign(new EventEmitter(), { cancel });
  }

  /** The oldest open stream. */
  get current(): ScriptedCall | undefined {
    return [...this.streams][0];
  }
}
