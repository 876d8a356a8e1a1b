import type { AuthClient } from "../auth/auth-client.ts";
import type { UnaryRunner } from "../calls/unary-runner.ts";
import type { ClusterClient } from "../cluster/cluster-client.ts";
import type { NodeStatus } from "../cluster/node-status.ts";
import type { EndpointPool } from "../endpoints/endpoint-pool.ts";
import type { HistoryChanged } from "../errors/quorate-error.ts";
import { KvClient } from "../kv/kv-client.ts";
import { leaseStatus } from "../lease/lease-pages.ts";
import type { ClientOptions } from "../options/options.ts";
import type { CacheSource } from "../recipes/cache/subtree-feed.ts";
import type { CallBoundary } from "./call-boundary.ts";
import { HistorySuccession } from "./history-succession.ts";
import { type ClientSessions, RegistrationSessions } from "./registration-sessions.ts";

/** How long a probe for the client's own history waits: enough to get past an endpoint that hangs. */
const PROBE_TIMEOUT_MS = 2_000;

/** A further client, which a follower creates for itself. The application never sees it. */
export interface InternalClient {
  readonly historyId: string | undefined;
  readonly auth: AuthClient;
  readonly cluster: ClusterClient;
  readonly routes: ClientSessions;
  readonly follower: ClusterFollower;
  close(): Promise<void>;
}

/** The parts of its own client that a follower uses. */
interface FollowerParts {
  readonly pool: EndpointPool;
  readonly options: ClientOptions;
  /** Whether the application passed a history ID to `connect`, and so accepts no other. */
  readonly isPinned: boolean;
  /** For a successor, the history IDs of the clients that it stands in for. */
  readonly predecessors: readonly string[];
  readonly unary: UnaryRunner;
  readonly cluster: ClusterClient;
  /** Has the client's own sessions. `routes.session` is undefined only if the client uses none. */
  readonly routes: ClientSessions;
  /**
   * Knows whether one of the application's calls has failed with HistoryChanged. Registrations then end
   * instead of moving.
   */
  readonly boundary: CallBoundary;
  readonly watch: CacheSource["watch"];
  /** Creates a client with the same endpoints and credentials, but without a history ID or a session. */
  readonly createUnboundClient: (predecessors: readonly string[]) => InternalClient;
  /** Opens a session on this client's connections, and creates a client that uses it. */
  readonly openSessionClient: () => Promise<InternalClient>;
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
}

/**
 * Owns what a client does when its cluster has been rebuilt: restored from a backup, or recovered from one
 * survivor. Such a cluster has a new history ID, and lists those that it continues. One whose disks were
 * all rolled back keeps its ID, but has lost writes, and counts as rebuilt too. (This has nothing to do with
 * the followers of Raft.)
 *
 * A client stays bound to its first history ID, so its calls, locks and watches fail with HistoryChanged.
 * Only its readers (the recipes that cache a subtree, such as `config` and `discover`) and its registrations
 * (`register`) move. They then use the *successor*, an internal client that is bound to the new history.
 * The successor has a follower too, in case the cluster is rebuilt again. They move back if the first history
 * has a leader again.
 *
 * Usually there is no successor, and this class only lends the client's watches to the readers and its
 * session to the registrations. `HistorySuccession` decides when to move, with the probes defined here.
 */
export class ClusterFollower implements CacheSource {
  /** Watches this follower's own history. A reader calls it on `latest`. */
  readonly watch: CacheSource["watch"];
  /** Gives registrations a session in the history of `latest`. */
  readonly registrations: RegistrationSessions;
  readonly #parts: FollowerParts;
  readonly #succession: HistorySuccession<InternalClient>;
  /** Holds the session for registrations if the client has none. The first registration opens it. */
  #sessionClient: Promise<InternalClient> | undefined;

  constructor(parts: FollowerParts) {
    this.#parts = parts;
    this.watch = parts.watch;
    this.#succession = new HistorySuccession({
      history: parts.pool.history,
      reachNode: () => this.#reachOwnNode(),
      reachLeader: () => this.#reachOwnLeader(),
      create: () => parts.createUnboundClient(this.#histories),
      admits: (candidate) => this.#mayFollow(candidate),
      stillRejects: async (rejected) => {
        const status = await parts.cluster.status(undefined, { timeoutMs: PROBE_TIMEOUT_MS });
        return status.historyId === rejected && !this.#isSuccessor(status);
      },
      closed: parts.closed,
    });
    this.registrations = new RegistrationSessions({
      follower: this,
      ownSessions: parts.routes,
      latestSessions: () => this.latestSource.#sessionsForRegistrations(),
      boundary: parts.boundary,
      // A registration that moves needs a new session, which `reopenSession: false` forbids.
      mayMove: parts.options.reopenSession && !parts.isPinned,
    });
  }

  /** The history ID of this follower's own client; undefined until it is known. */
  get historyId(): string | undefined {
    const { id } = this.#parts.pool.history;
    return id === "" ? undefined : id;
  }

  get requestTimeoutMs(): number {
    return this.#parts.options.requestTimeoutMs;
  }

  /** The follower that readers and registrations use: the last successor's, or else this one. */
  get latestSource(): ClusterFollower {
    return this.#succession.successor?.follower.latestSource ?? this;
  }

  /**
   * Called by a reader or a registration that has met another history. Resolves once `latest` is decided:
   * it is a new successor, or unchanged. `isRejected` is true if another cluster responds in place of the
   * client's own, but must not be followed.
   */
  async considerMove(error: HistoryChanged): Promise<{ readonly isRejected: boolean }> {
    return { isRejected: await this.#succession.consider(error) };
  }

  /** See {@link HistorySuccession.outwaitRejection}. */
  outwaitRejection(isWanted: () => boolean): Promise<void> {
    return this.#succession.outwaitRejection(isWanted);
  }

  /** Closes the successor, which has connections of its own. */
  closeSuccessor(): Promise<void> {
    return this.#succession.close();
  }

  get hasSessionClient(): boolean {
    return this.#sessionClient !== undefined;
  }

  /** Ends the session that was opened for registrations. The client's connections must still be open. */
  async closeSessionClient(): Promise<void> {
    const client = await this.#sessionClient?.catch(() => undefined);
    await client?.close();
  }

  /** The histories that this follower's readers and registrations have come through. */
  get #histories(): string[] {
    return [this.#parts.pool.history.id, ...this.#parts.predecessors];
  }

  /** The probe before a move. It needs no quorum, and any result but HistoryChanged prevents the move. */
  #reachOwnNode(): Promise<unknown> {
    const kv = new KvClient(this.#parts.unary);
    return kv.get("/probe", { timeoutMs: PROBE_TIMEOUT_MS, consistency: "serializable" });
  }

  /**
   * The periodic probe after a move. It resolves if the first history has a leader, and everything moves
   * back.
   */
  async #reachOwnLeader(): Promise<unknown> {
    const { routes, options, pool, unary } = this.#parts;
    const usesSessions = routes.session !== undefined;
    const isDisconnected = pool.session === undefined;
    const isSearchingForSession = usesSessions && options.reopenSession && isDisconnected;
    // That search already dials every endpoint, so the probe waits for its result.
    if (isSearchingForSession) await pool.next("session");
    // Looking up a lease that does not exist needs a leader, but no permission.
    return leaseStatus(unary, Number.MAX_SAFE_INTEGER, { timeoutMs: PROBE_TIMEOUT_MS });
  }

  /** Binds `candidate` to the cluster that responds, and returns whether it may become the successor. */
  async #mayFollow(candidate: InternalClient): Promise<boolean> {
    const { closed } = this.#parts;
    await candidate.auth.whoAmI({ signal: closed });
    // A node of any history responds to this call, so the response may not be that of the candidate's cluster.
    const status = await candidate.cluster.status(undefined, { signal: closed });
    return status.historyId === candidate.historyId && this.#isSuccessor(status);
  }

  /** A cluster that was rolled back has kept its ID. It is the only one that a pinned client follows. */
  #isSuccessor({ historyId = "", continues = [] }: NodeStatus): boolean {
    const ids = this.#parts.isPinned ? [historyId] : [historyId, ...continues];
    return ids.some((id) => this.#histories.includes(id));
  }

  /** A successor has no session of its own, nor has a client that connected with `session: false`. */
  async #sessionsForRegistrations(): Promise<ClientSessions> {
    const { routes, openSessionClient } = this.#parts;
    if (routes.session !== undefined) return routes;
    this.#sessionClient ??= openSessionClient().catch((error: unknown) => {
      // The next attempt of a registration opens it again.
      this.#sessionClient = undefined;
      throw error;
    });
    return (await this.#sessionClient).routes;
  }
}
