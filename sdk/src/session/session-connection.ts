import type { SessionReply, SessionWelcome } from "@quorate/proto";
import { bounds } from "../bounds.js";
import type { Connection } from "../connection/connection.js";
import type { Connections } from "../connection/connections.js";
import { Dialler } from "../connection/dialler.js";
import { traffic } from "../connection/traffic.js";
import type { EndpointPool } from "../endpoints/endpoint-pool.js";
import type { Fleet } from "../endpoints/fleet-pacing.js";
import { Rejections } from "../endpoints/rejections.js";
import { isRollback } from "../errors/classification.js";
import { QuorateError, Unavailable } from "../errors/quorate-error.js";
import type { ClientOptions } from "../options/options.js";
import { backoffMs } from "../process/backoff.js";
import { Deadline } from "../process/deadline.js";
import { LightAbortController } from "../process/light-abort-controller.js";
import { SessionPlacement } from "./session-placement.js";
import { type Hello, type OpenedStream, SessionStream, type StreamHandlers } from "./session-stream.js";

/** The session that owns a connection. */
export interface ConnectionOwner {
  readonly handlers: StreamHandlers;
  hello(): Hello;
  /** Makes the stream the current one. */
  adopt(opened: OpenedStream): void;
  /** Called when an attempt fails or is slow while the session is disconnected. */
  reportError(endpoint: string, error: QuorateError): void;
  /** Called when the session cannot be opened or resumed. */
  fail(error: QuorateError): void;
}

/** Why a session searches for a node. See {@link SessionConnection}. */
type SearchReason = "opening" | "disconnected" | "failing" | "stalled" | "better";

const NEVER = Number.POSITIVE_INFINITY;
/** Milliseconds in which a node commits a new session, even if it must first wait for an election. */
const CREATION_MS = 1_400;
/** A node that has sent nothing for this many milliseconds has missed a heartbeat, even a late one. */
const SILENT_MS = 1.5 * bounds.silenceTimeoutMs;
/** The share of a session's remaining TTL that a hello may wait for an election. The others need time too. */
const ELECTION_SHARE = 1 / 6;

/**
 * Decides when a session needs another stream, and opens it. `update` searches for a node while one of these
 * reasons holds. The first that applies counts, so that a failure takes precedence over an optional move:
 *
 * - `opening`: the session has never had a stream.
 * - `disconnected`: its stream has ended. A node's sessions lose their streams together, so the search starts
 *   after a random delay that grows with their number, unless the session is closing.
 * - `failing`: the stream fails its health check, a renewal is overdue, the node is stopping, or watches
 *   flood the connection.
 * - `stalled`: the node has a quorum, but completes none of the stream's operations.
 * - `better`: another node is much nearer, or is the leader and about as near.
 *
 * The first three try all nodes, and the last two only selected ones. A search has three steps:
 *
 * 1. `Dialler` connects to the endpoints from `#targets`, in rounds with pauses between them.
 * 2. `#sendHello` sends a hello, which creates or resumes the session. The next node gets one if this fails
 *    or takes longer than `#hedgeDelayMs`. Hellos are staggered because each creates a session while
 *    `opening`.
 * 3. The first node to respond with a welcome wins. `#adopt` cancels the other attempts, and then passes the
 *    stream to the session. The old stream stays in use until then, so a false alarm interrupts nothing.
 *
 * A search also stops when its reason no longer holds. A permanent error (`#isFatal`) ends the session.
 */
export class SessionConnection {
  readonly #pool: EndpointPool;
  readonly #owner: ConnectionOwner;
  readonly #connections: Connections;
  readonly #dialler: Dialler;
  readonly #rejections: Rejections;
  readonly #placement: SessionPlacement;
  readonly #subscriptions: readonly (() => void)[];
  /** The latest stream, which may have ended. */
  #stream: SessionStream | undefined;
  #state: "open" | "closing" | "ended" = "open";
  #reason: SearchReason | undefined;
  /** Cancels the pending hellos. */
  #helloAbort = new LightAbortController();
  #pendingHellos = 0;
  #renewedAtMs = Number.NEGATIVE_INFINITY;
  /** When the session leaves its node for lack of a renewal, and when because of a stop or a flood. */
  #renewByMs = NEVER;
  #leaveByMs = NEVER;
  /** The earliest time for the next move to a better node. */
  #nextMoveAtMs = 0;
  /** A move would repeat or delay a slow operation, so an optional one waits for its response. */
  #isMovePostponed = false;
  #timer: Deadline | undefined;

  constructor(connections: Connections, { backoff, followLeader }: ClientOptions, owner: ConnectionOwner) {
    const { pool } = connections;
    this.#pool = pool;
    this.#owner = owner;
    this.#connections = connections;
    this.#rejections = new Rejections(pool, () => this.#reason !== "opening");
    this.#placement = new SessionPlacement(connections, followLeader);
    this.#subscriptions = [
      pool.on("survey", () => this.update()),
      pool.on("sharing", () => this.#leaveIfFlooded()),
    ];
    this.#dialler = new Dialler(connections, {
      traffic: traffic.hellos,
      // A second wait of `CREATION_MS` at a failed node would exceed the recovery time.
      evidence: ({ roundTripMs }) =>
        this.#reason === "opening" && this.#pendingHellos > 0 && !isVeryDistant(roundTripMs)
          ? "quorum"
          : "none",
      leaving: () => (this.#isConnected ? this.#stream?.connection : undefined),
      targets: () => this.#rejections.sorted(this.#targets()),
      headStartMs: () => pool.pacing.headStartMs(this.#ttlLeftMs),
      seeksNearest: () => this.#reason === "opening",
      send: (connection) => {
        this.#pendingHellos += 1;
        return this.#sendHello(connection).then(() => void this.#pendingHellos--);
      },
      hedgeDelayMs: (connection) => this.#hedgeDelayMs(connection),
      pauseMs: (round, spentMs) => {
        if (this.#reason === "better") return bounds.moveIntervalMs;
        const pacedMs = this.#state === "closing" ? 0 : Math.random() * pool.pacing.reconnectWindowMs;
        return backoffMs(round, backoff, Math.random) + pacedMs - spentMs;
      },
      onError: (endpoint, error, isPending) => {
        if (!isPending) this.#attemptFailed(endpoint, error);
        else if (!this.#isConnected) owner.reportError(endpoint, error);
      },
    });
  }

  /** Whether the session is trying all nodes to replace its stream. A welcome from any of them renews it. */
  get isFailingOver(): boolean {
    return this.#reason === "disconnected" || this.#reason === "failing";
  }

  /** Starts or stops the search. Called first to open the session, then whenever a reason may change. */
  update(): void {
    const nowMs = performance.now();
    const times = [this.#renewByMs, this.#leaveByMs, this.#nextMoveAtMs].filter((atMs) => atMs > nowMs);
    this.#timer?.cancel();
    if (this.#state === "ended") return;
    this.#timer = new Deadline(Math.ceil(Math.min(...times) - nowMs), () => this.update());
    this.#isMovePostponed = this.#reason !== "better" && this.#stream?.hasSlowOperation === true;
    const reason = this.#reasonAt(nowMs);
    if (reason === this.#reason) return;
    this.#reason = reason;
    if (this.isFailingOver) this.#connections.disturbed();
    const { pacing } = this.#pool;
    const isPaced = reason === "disconnected" && this.#state === "open";
    if (reason === undefined) this.#stopSearch();
    else this.#dialler.start(isPaced ? pacing.reconnectMs(this.#ttlLeftMs) : 0);
  }

  /** Reports the slow attempts to the owner without waiting for the end of their round. */
  reportSlow(): void {
    this.#dialler.reportSlow(bounds.redialMs);
  }

  /** Handles a reply on the current stream. */
  received(reply: SessionReply, hasServed: boolean): void {
    if (reply.sessions !== undefined) this.#pool.pacing.resized(fleetOf(reply));
    if (reply.stopping) this.#leaveByMs = performance.now() + this.#pool.pacing.leaveMs;
    const mayHaveBetterNode = this.#placement.received(reply.leaderEndpoint, hasServed);
    if (mayHaveBetterNode || reply.stopping || this.#isMovePostponed) this.update();
  }

  /**
   * Records a renewal. The next keepalive is due after a third of the TTL, and may take another third. That
   * leaves a third for moving to another node.
   */
  renewed(sentAtMs: number): void {
    const thirdMs = this.#pool.pacing.ttlMs / 3;
    this.#renewedAtMs = Math.max(this.#renewedAtMs, sentAtMs);
    this.#renewByMs = Math.max(this.#renewedAtMs + thirdMs, performance.now()) + thirdMs;
    this.update();
  }

  /** Called when the session may have expired, by the client's clock. */
  onLapse(): void {
    const error = this.#rejections.find("HISTORY_CHANGED");
    if (!this.#isConnected && error !== undefined && this.#isHistoryLost(error)) this.end(error);
  }

  /** Called when the application closes the session, which needs a stream at once to release its locks. */
  beginClose(): void {
    if (this.#state === "ended") return;
    this.#state = "closing";
    if (this.#reason === "disconnected") this.#dialler.start();
    this.update();
  }

  /** Cancels all attempts, and starts no more. */
  end(error?: QuorateError): void {
    this.#state = "ended";
    this.#timer?.cancel();
    for (const unsubscribe of this.#subscriptions) unsubscribe();
    this.#stopSearch();
    if (error !== undefined) this.#owner.fail(error);
  }

  /**
   * Returns the error to report for a failed attempt. Applications treat HistoryChanged as final, so it is
   * reported as Unavailable while only a few responses have come from a different cluster.
   */
  errorToReport(error: QuorateError): QuorateError {
    if (this.#rejections.isPersistentlyForeign) return error;
    const isStray = error.code === "HISTORY_CHANGED" && !this.#isHistoryLost(error);
    return isStray ? new Unavailable(error.message, { cause: error }) : error;
  }

  /** The events that the node has already sent would delay the session even after the watches have left. */
  #leaveIfFlooded(): void {
    const connection = this.#stream?.connection;
    if (!this.#isConnected || !connection?.isFlooded) return;
    connection.retire();
    this.#leaveByMs = performance.now();
    this.update();
  }

  #reasonAt(nowMs: number): SearchReason | undefined {
    const stream = this.#stream;
    if (stream === undefined) return "opening";
    if (stream.ended) return "disconnected";
    if (stream.health.isFailing || nowMs >= Math.min(this.#renewByMs, this.#leaveByMs)) return "failing";
    if (stream.isStalled) return "stalled";
    const mayMove = this.#state === "open" && nowMs >= this.#nextMoveAtMs && !this.#isMovePostponed;
    return mayMove && this.#placement.betterThan(stream.endpoint).length > 0 ? "better" : undefined;
  }

  #targets(): string[] {
    const current = this.#stream?.endpoint;
    const placement = this.#placement;
    if (current === undefined) return this.#connections.candidates(traffic.hellos);
    if (this.isFailingOver) return placement.replacementsOf(current);
    // The session works, so it does not add to the load of a slow cluster.
    if (this.#dialler.hasAttempts) return [];
    return this.#reason === "better" ? placement.betterThan(current) : placement.alternativesTo(current);
  }

  #hedgeDelayMs({ roundTripMs }: Connection): number {
    // Each hello creates a session, so a node gets time to commit it.
    if (this.#stream === undefined) return isVeryDistant(roundTripMs) ? 0 : CREATION_MS;
    // A silent node was often the leader, so the next node holds the hello until the election ends.
    const isSilent = this.#isConnected && performance.now() - this.#stream.receivedAtMs > SILENT_MS;
    const electionMs = isSilent ? bounds.silenceTimeoutMs - bounds.dialHeadStartMs : 0;
    const spareMs = Math.max(0, ELECTION_SHARE * this.#ttlLeftMs);
    return this.#pool.pacing.headStartMs(this.#ttlLeftMs) + Math.min(electionMs, spareMs);
  }

  async #sendHello(connection: Connection): Promise<void> {
    const { endpoint } = connection;
    const { signal } = this.#helloAbort;
    const owner = this.#owner;
    // The dial has measured the node, which may no longer look better.
    if (this.#reason === "better") this.update();
    if (signal.aborted) return;
    let opened: OpenedStream | undefined;
    try {
      opened = await SessionStream.open(connection, owner.hello(), owner.handlers, this.#connections, signal);
      const { ended, isStopping } = opened.stream;
      if (signal.aborted || ended || (isStopping && this.#isConnected))
        throw new Unavailable(`${endpoint}: the stream ended after its welcome`);
    } catch (cause) {
      opened?.stream.discard();
      const error =
        cause instanceof QuorateError ? cause : new Unavailable(`${endpoint}: ${String(cause)}`, { cause });
      if (signal.aborted) return;
      if (error.code === "NO_QUORUM") connection.responded();
      connection.rejected(error);
      if (error.code === "UNAVAILABLE") this.#pool.failed(endpoint, performance.now());
      this.#attemptFailed(endpoint, error);
      return;
    }
    this.#adopt(opened, connection);
  }

  #adopt(opened: OpenedStream, { endpoint, roundTripMs }: Connection): void {
    const { stream, welcome } = opened;
    const pool = this.#pool;
    const previous = this.#stream?.endpoint ?? "";
    // If the leader serves the new node, only this client's path to the leader is broken.
    const isCutOff = this.#reason === "failing" && welcome.leaderEndpoint === previous;
    if (this.#reason === "stalled" || isCutOff) this.#placement.avoid(previous);
    if (this.#reason === "better") this.#nextMoveAtMs = performance.now() + bounds.moveIntervalMs;
    this.#stopSearch();
    pool.succeeded(endpoint);
    pool.learn(endpoint);
    pool.pacing.joined(fleetOf(welcome), Number(welcome.ttlMs), Math.random(), roundTripMs > bounds.nearMs);
    this.#placement.received(welcome.leaderEndpoint, false);
    const wasFailing = this.#stream?.health.isFailing;
    this.#stream = stream;
    this.#renewByMs = NEVER;
    this.#leaveByMs = stream.isStopping ? performance.now() + pool.pacing.leaveMs : NEVER;
    this.#owner.adopt(opened);
    if (wasFailing) pool.notify("failover");
    this.update();
  }

  #attemptFailed(endpoint: string, error: QuorateError): void {
    this.#rejections.add(endpoint, error);
    if (this.#isFatal(error)) this.end(error);
    else if (!this.#isConnected) this.#owner.reportError(endpoint, this.errorToReport(error));
    else if (error.code !== "NO_QUORUM") this.#placement.avoid(endpoint);
    this.update();
  }

  #isFatal(error: QuorateError): boolean {
    if (error.code === "SESSION_EXPIRED") return true;
    if (this.#isConnected) return false;
    const isOpening = this.#reason === "opening";
    const hasLapsed = !isOpening && this.#ttlLeftMs <= 0;
    // An authentication error is final unless the session is still valid: the client may get a new token in
    // time.
    if (error.code === "PERMISSION_DENIED") return isOpening || hasLapsed;
    if (error.code === "UNAUTHENTICATED")
      return hasLapsed
        ? this.#rejections.halfReturned(error.code)
        : isOpening && this.#rejections.isFinal(error);
    if (error.code !== "HISTORY_CHANGED") return error.code === "INVALID_ARGUMENT";
    return this.#rejections.isFinal(error) || (hasLapsed && this.#isHistoryLost(error));
  }

  #isHistoryLost(error: QuorateError): boolean {
    return isRollback(error) || this.#rejections.halfReturned("HISTORY_CHANGED");
  }

  #stopSearch(): void {
    this.#reason = undefined;
    this.#dialler.stop();
    this.#helloAbort.abort();
    this.#helloAbort = new LightAbortController();
    this.#rejections.clear();
  }

  get #isConnected(): boolean {
    return this.#stream?.ended === false;
  }

  /** The session's remaining TTL in milliseconds, counted from the last renewal. */
  get #ttlLeftMs(): number {
    return this.#renewedAtMs + this.#pool.pacing.ttlMs - performance.now();
  }
}

/**
 * A very distant client greets all nodes, because the leader responds first, which saves it a dial and two
 * long round trips.
 */
function isVeryDistant(roundTripMs: number): boolean {
  return 2 * roundTripMs > bounds.dialHeadStartMs;
}

function fleetOf({ sessions, clusterSessions }: SessionReply | SessionWelcome): Fleet {
  return { nodeSessions: Number(sessions ?? 0), clusterSessions: Number(clusterSessions ?? 0) };
}
