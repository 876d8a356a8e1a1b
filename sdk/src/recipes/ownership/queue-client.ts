import type { QuorateError } from "../../errors/quorate-error.js";
import type { ListOptions, MutationOptions, PutOptions } from "../../kv/options.js";
import type { Listing, PutOutcome, TxnOutcome } from "../../kv/outcome.js";
import type { RecipeTxn } from "../../kv/txn.js";
import type { ConnectionState } from "../../options/options.js";
import type { CallOptions } from "../../process/call-options.js";
import type { Departures } from "../../process/departures.js";
import type { RecipeWatchOptions, Watch } from "../../watch/watch-event.js";

/** The client methods and session state that locks, and the recipes built on them, use. */
export interface QueueClient {
  list(path: string, options?: ListOptions): Promise<Listing>;
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  txn(spec: RecipeTxn, options?: MutationOptions): Promise<TxnOutcome>;
  watch(path: string, options?: RecipeWatchOptions): Watch;
  readonly state: ConnectionState;
  /** Default deadline of one operation, in milliseconds. */
  readonly requestTimeoutMs: number;
  /** The timeout for releases, shared by all handles of a client. */
  readonly departures: Departures;
  /** Whether the session may have expired, by the client's own clock. */
  readonly lapsed: boolean;
  /** Calls `listener` whenever the session ended or may have; the returned function unsubscribes. */
  onLapse(listener: (reason: QuorateError) => void): () => void;
  /**
   * Why the session cannot be relied on now, as an error for `action`; undefined when nothing is known to be
   * wrong.
   */
  lastError(action: string): QuorateError | undefined;
}

/**
 * A client's calls, bound to one session and failing once it ends. All session-bound keys are created through
 * them.
 */
export interface SessionClient extends QueueClient {
  readonly sessionId: number;
}

/** Provides the current session to recipes that outlive a session. */
export interface SessionSource {
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
  /** Default deadline of one operation, in milliseconds. */
  readonly requestTimeoutMs: number;
  readonly departures: Departures;
  /** Why the session is not working or the next one cannot be opened; undefined if no error is known. */
  readonly lastError: QuorateError | undefined;
  /**
   * The client on the current session; while a new one is being opened, resolves once it is up. Rejects with
   * SessionExpired, HistoryChanged or Closed if no other session will follow, with InvalidArgument if the
   * client has none, and as the options say. `action` is the call that needs it.
   */
  onSession(action: string, options: CallOptions): Promise<SessionClient>;
}
