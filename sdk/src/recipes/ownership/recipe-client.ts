import type { ErrorBoundary } from "../../errors/error-boundary.ts";
import type { QuorateError } from "../../errors/quorate-error.ts";
import type { HistoryOptions, Version } from "../../kv/history.ts";
import type { KvClient } from "../../kv/kv-client.ts";
import type { ListOptions, MutationOptions, PutOptions } from "../../kv/options.ts";
import type { Listing, PutOutcome, TxnOutcome } from "../../kv/outcome.ts";
import type { RecipeTxn } from "../../kv/txn.ts";
import type { Leases } from "../../lease/leases.ts";
import type { ConnectionState } from "../../options/options.ts";
import type { CallOptions, WithdrawOptions } from "../../process/call-options.ts";
import type { Departures } from "../../process/departures.ts";
import type { RecipeWatchOptions, Watch } from "../../watch/watch-event.ts";
import type { RunningWork } from "./running-work.ts";

/** The reads that describe the contenders of a lock. They are not tied to a session. */
export interface ContenderReader extends Pick<Leases, "leaseStatus" | "leases"> {
  list(path: string, options: ListOptions): Promise<Listing>;
  history(path: string, options: HistoryOptions): AsyncIterable<Version>;
}

/** The client methods and session state that locks, and the recipes built on them, use. */
export interface RecipeClient {
  list(path: string, options?: ListOptions): Promise<Listing>;
  put(path: string, value: string | Uint8Array, options?: PutOptions): Promise<PutOutcome>;
  txn(spec: RecipeTxn, options?: MutationOptions & WithdrawOptions): Promise<TxnOutcome>;
  watch(path: string, options?: RecipeWatchOptions): Watch;
  readonly kv: Pick<KvClient, "read" | "putEntry" | "delete">;
  /** Checks the session's connection, even while it is idle, until the returned function is called. */
  standBy(): () => void;
  readonly reader: ContenderReader;
  readonly boundary: ErrorBoundary;
  readonly state: ConnectionState;
  /** Default deadline of one operation, in milliseconds. */
  readonly requestTimeoutMs: number;
  /** The timeout for releases, shared by all handles of a client. */
  readonly departures: Departures;
  readonly work: RunningWork;
  /** Whether the session may have expired, by the client's own clock. */
  readonly lapsed: boolean;
  /**
   * Registers a listener that is called whenever the session has ended or may have expired. Returns a
   * function that unsubscribes it.
   */
  onLapse(listener: (reason: QuorateError) => void): () => void;
  /**
   * Returns an error for `action` that describes the session's current problem, or undefined if none is
   * known.
   */
  lastError(action: string): QuorateError | undefined;
}

/**
 * A client's calls, bound to one session and failing once it ends. All session-bound keys are created through
 * them.
 */
export interface SessionClient extends RecipeClient {
  readonly sessionId: number;
}

/** Provides the current session to recipes that outlive a session. */
export interface SessionSource {
  /** Aborted once the client is closed. */
  readonly closed: AbortSignal;
  /** Default deadline of one operation, in milliseconds. */
  readonly requestTimeoutMs: number;
  readonly departures: Departures;
  readonly work: RunningWork;
  /** Why the session is not working or the next one cannot be opened; undefined if no error is known. */
  readonly lastError: QuorateError | undefined;
  /**
   * Returns a client bound to the current session, waiting if a new session is being opened. Rejects with
   * SessionExpired, HistoryChanged or Closed if no new session will be opened, with InvalidArgument if
   * sessions are disabled, or on timeout or cancellation. `action` names the call in error messages.
   */
  onSession(action: string, options: CallOptions): Promise<SessionClient>;
}
