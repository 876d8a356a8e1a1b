import {
  type Operation,
  type OperationResult,
  type SessionReply,
  type StreamHeartbeat,
  wireErrorCode,
} from "#proto";
import { isSerializable } from "../calls/operation.ts";
import type { Connection } from "../connection/connection.ts";
import { ConnectionHealth } from "../connection/connection-health.ts";
import type { Connections } from "../connection/connections.ts";
import type { EndpointPool } from "../endpoints/endpoint-pool.ts";
import type { Waiter } from "../endpoints/waits.ts";
import { isUnservedCode } from "../errors/classification.ts";

/** What {@link SessionHealth} needs from its stream. */
export interface JudgedStream {
  /** False once the stream has ended or has been replaced. */
  isInUse(): boolean;
  /** Whether the client has asked for heartbeats on the idle stream, and still needs them. */
  isStandingBy(): boolean;
  /** Returns the deadlines of the session and its operations. */
  waiter(): Waiter;
  /** Returns the bytes of the oldest message without a response. */
  uploadBytes(): number;
  /** Called when the stream starts or stops failing, or being stalled. */
  onChange(): void;
}

/**
 * Derives the health of a session stream from its requests and replies. A welcome shows that the node has a
 * quorum, and so does any successful operation except a serializable read.
 */
export class SessionHealth extends ConnectionHealth {
  readonly #stream: JudgedStream;
  readonly #pool: EndpointPool;
  /** Whether the welcome has arrived, after which the node sends heartbeats. */
  #isWelcomed = false;
  #isStalled = false;
  /** Whether the node has rejected a request for lack of a quorum, and has shown none since. */
  #isRejected = false;
  #inFlight = 0;
  /** The sequence numbers of the serializable reads in flight. */
  readonly #serializable = new Set<bigint>();
  #waitingSinceMs = 0;
  /** When a reply last showed a quorum. */
  #servedAtMs = performance.now();

  constructor(connection: Connection, connections: Connections, stream: JudgedStream) {
    super(connection, connections, {
      isWaiting: () => this.#isWaiting,
      // Normally any response counts, because a heartbeat would report a missing quorum. After a rejection,
      // the node must show a quorum, or its prompt rejections of the retries would pass for service.
      needsQuorum: () => this.#isRejected,
      bytesBeforePing: () => (this.#isWelcomed || this.#isRejected ? undefined : stream.uploadBytes()),
      waiter: () => stream.waiter(),
      servedAtMs: () => this.#servedAtMs,
      onSilent: (sinceMs) => connections.markNodeSilent(connection.endpoint, sinceMs),
      onChange: () => stream.onChange(),
    });
    this.#stream = stream;
    this.#pool = connections.pool;
  }

  /** Whether the node has reported that it completes none of the stream's operations. */
  get isStalled(): boolean {
    return this.#isStalled;
  }

  /** The number of operations, keepalives and close requests without a response. */
  get inFlight(): number {
    return this.#inFlight;
  }

  /** For how long no operation has completed, apart from keepalives. Valid while one is in flight. */
  get waitingForMs(): number {
    return performance.now() - this.#waitingSinceMs;
  }

  /** Called before the operations are written. */
  recordSend(operations: readonly Operation[]): void {
    if (this.#inFlight === 0 && !this.#isRejected) this.#waitingSinceMs = performance.now();
    for (const { sequence, operation } of operations) {
      if (isSerializable(operation)) this.#serializable.add(sequence);
    }
    this.#inFlight += operations.length;
  }

  sendingClose(): void {
    this.#inFlight += 1;
  }

  /** Called for an operation that could not be encoded, and so gets no response. */
  operationDropped(): void {
    this.#inFlight -= 1;
  }

  receivedHeartbeat(heartbeat: StreamHeartbeat): void {
    // Heartbeats also arrive over a link that works in only one direction.
    const receivesRequests = heartbeat.hasRequests || this.#inFlight === 0;
    this.heartbeat(heartbeat, !this.#isRejected && receivesRequests);
    // The node reports this after a second, but a slow cluster is as slow at every node.
    if (heartbeat.stalled) this.#pool.patience.wasNeeded();
    const { factor, failoverMs } = this.waits;
    const hasWaited = factor === 1 || this.waitingForMs >= failoverMs;
    this.#setStalled(heartbeat.stalled && hasWaited);
  }

  receivedReply({ welcome, results }: SessionReply, receivedAtMs: number): void {
    if (welcome !== undefined) this.#isWelcomed = true;
    this.#inFlight -= results.length;
    let showsQuorum = welcome !== undefined;
    for (const { sequence, result } of results) {
      const wasSerializable = this.#serializable.delete(sequence);
      if (!wasSerializable && result.case !== "error") showsQuorum = true;
    }

    const hasOnlyKeepAlives = results.every(isKeepAlive);
    if (showsQuorum) {
      this.#servedAtMs = receivedAtMs;
      this.#receivedSuccess(hasOnlyKeepAlives);
    } else if (results.some(isUnserved)) {
      this.#isRejected = true;
      this.rejectedNoQuorum(this.#waitingSinceMs);
    } else if (results.length > 0) {
      this.responded({ isBackground: hasOnlyKeepAlives });
    }
    if (!this.#isRejected && !hasOnlyKeepAlives) this.#waitingSinceMs = receivedAtMs;
  }

  get #isWaiting(): boolean {
    if (!this.#stream.isInUse()) return false;
    return this.#inFlight > 0 || this.#isRejected || this.#stream.isStandingBy();
  }

  /** Handles a reply that only a node with a quorum can send. */
  #receivedSuccess(hasOnlyKeepAlives: boolean): void {
    this.#isRejected = false;
    // A node that lags behind still renews leases. While the client waits for more, the heartbeats decide.
    const mayLag = this.#isStalled || this.failure?.code === "NO_QUORUM";
    if (hasOnlyKeepAlives && mayLag && this.#isWelcomed && this.#isWaiting) return;
    this.#setStalled(false);
    this.markServing({ isBackground: hasOnlyKeepAlives });
  }

  #setStalled(isStalled: boolean): void {
    if (isStalled === this.#isStalled) return;
    this.#isStalled = isStalled;
    this.#stream.onChange();
  }
}

function isKeepAlive({ result }: OperationResult): boolean {
  return result.case === "keepAlive";
}

function isUnserved({ result }: OperationResult): boolean {
  return result.case === "error" && isUnservedCode(wireErrorCode(result.value.code) ?? "");
}
