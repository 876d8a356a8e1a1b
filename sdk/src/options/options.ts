import type { TokenSource } from "../endpoints/bearer.ts";
import type { TlsOptions, TlsProvider, TlsSource } from "../endpoints/tls-source.ts";
import type { BackoffOptions } from "../process/backoff.ts";
import { warn } from "../process/warning.ts";
import { type ClientInfo, ownClientInfo } from "./client-info.ts";

/**
 * The state of a client. `connected`: operations are being sent. `suspended`: the client is reconnecting, or
 * no keepalive has succeeded within the TTL; operations wait. `expired`: the session is gone; calls wait if a
 * new session is being opened, and fail otherwise. `closed`: the application closed the client.
 */
export type ConnectionState = "connected" | "suspended" | "expired" | "closed";

/**
 * The argument of `onStateChange`. Each session starts with `connected`. Then `suspended` and `resumed`
 * alternate; after `resumed` the state is `connected` again, with the same session. The session ends with
 * `expired`, `closed`, or both in that order. A new session after `expired` starts with `connected` again.
 */
export type StateChange = ConnectionState | "resumed";

/** Options of `connect`. */
export interface ConnectOptions {
  /**
   * Set to false for a client without a session. Such a client uses plain unary calls, and has no
   * exactly-once writes, locks, elections or session-bound keys. It connects lazily, and can make
   * serializable reads even when no session could be opened. Default true.
   */
  readonly session?: boolean | undefined;
  /**
   * How long the session survives without a keepalive, in milliseconds, at most 24 hours; less than 1,000 is
   * raised to 1,000. The session and its locks outlast an outage of two thirds of that. Default 10,000.
   */
  readonly sessionTtlMs?: number | undefined;
  /**
   * How long the application may block its thread and still keep its session, in milliseconds. A separate
   * thread, which costs some 15 MB, renews the session as long as the application's own thread was responsive
   * within that time. Default 0: there is no such thread, and the session is lost when the application blocks
   * for longer than its TTL.
   */
  readonly busyForMs?: number | undefined;
  /**
   * Default deadline of an operation, in milliseconds. A list's restarts while data arrives. Default 5,000.
   */
  readonly requestTimeoutMs?: number | undefined;
  /** How long `connect` tries before it fails, in milliseconds. Default 5,000. */
  readonly connectTimeoutMs?: number | undefined;
  /**
   * The history ID that the client expects, from an earlier client's `historyId`. Pass it when you reuse
   * revisions, bookmarks, leases or fencing tokens from that client. Every call fails with HistoryChanged if
   * the cluster has a different history ID, and registrations and readers never move to it. Default: the
   * history ID in the first response.
   */
  readonly history?: string | undefined;
  /**
   * Whether the client opens a new session automatically after one expires. Calls then wait for the new
   * session, up to their timeouts; if this is false, every later call fails with SessionExpired. In-flight
   * calls, ephemeral keys, locks and leaderships of the old session are lost, and unknown outcomes stay
   * unknown. `onStateChange` is called with `expired` and then `connected`, at which point `sessionId` and
   * `sessionSignal` belong to the new session. Under a different history ID, only registrations get a new
   * session. Default true.
   */
  readonly reopenSession?: boolean | undefined;
  /**
   * Enables TLS, and configures how the servers and the client authenticate each other. Pass `true` if
   * Node.js already trusts the servers' certificates.
   *
   * Without this option, connections are plaintext, and tokens and passwords are exchanged only with
   * `localhost` and loopback addresses: `connect` and the calls of `auth` reject with InvalidArgument
   * otherwise. `false` lifts that, for a network that is protected in another way, such as a service mesh.
   *
   * To renew certificates without a restart, pass a function that returns the current settings or a promise
   * of them. It is called for each connection and, with `busyForMs`, three times per session TTL. If it
   * fails, returns unusable settings or takes over 250 ms, the connection uses its last usable result.
   */
  readonly tls?: boolean | TlsOptions | TlsProvider | undefined;
  /**
   * Identifies this client's user to a cluster with authentication: a token, or a function that returns the
   * current token or a promise of it. The function is called for each connection, stream and single request.
   * Beyond this machine, it requires the option `tls`.
   */
  readonly token?: string | (() => string | Promise<string>) | undefined;
  /**
   * The user that this client acts as, together with `password`; use instead of `token`. The client exchanges
   * the password for tokens that last half an hour, and gets each new one in time.
   */
  readonly user?: string | undefined;
  /** The password of `user`, or a function that returns the current one, called for each such exchange. */
  readonly password?: string | (() => string) | undefined;
  /** Aborts `connect` while it waits. */
  readonly signal?: AbortSignal | undefined;
  /** The backoff between retries of operations and connections. Default: 20 ms to 1,000 ms. */
  readonly backoff?: Partial<BackoffOptions> | undefined;
  /**
   * Whether the client connects to the endpoints that the servers advertise. If true, the session moves to
   * the leader if that is near and the cluster has few sessions, and the client uses the other
   * members when the configured nodes are gone. A client with a session is notified of endpoint changes
   * immediately; one without a session polls every few seconds while it has calls or watches. Default true.
   */
  readonly followLeader?: boolean | undefined;
  /**
   * The name under which the console, `quorate who` and `quorate top` show this client. Default: the name of the
   * npm package that started the process, or else the file name of its script.
   */
  readonly applicationName?: string | undefined;
  /**
   * Whether sessions carry this process's host name, PID and `applicationName`. Administrators, the session's
   * own user and the readers of its locks can see them. Calls carry only the name.
   * Default true, unless the environment has `QUORATE_CLIENT_INFO=off`.
   */
  readonly sendClientInfo?: boolean | undefined;
  /**
   * Called with every change of the session's state, in order. An error from it becomes an uncaught exception
   * and does not affect the client. It is never called with `session: false`.
   */
  readonly onStateChange?: ((change: StateChange) => void) | undefined;
}

/** Options of the thread that renews the session while the application's thread is blocked. */
export interface BusyOptions {
  readonly tls: TlsSource | false | undefined;
  readonly busyForMs: number;
  readonly tokens: TokenSource | undefined;
}

/** {@link ConnectOptions} with every default filled in. */
export interface ClientOptions {
  readonly sessionTtlMs: number;
  readonly requestTimeoutMs: number;
  readonly connectTimeoutMs: number;
  readonly backoff: BackoffOptions;
  readonly followLeader: boolean;
  /** Undefined if sending client information is disabled. */
  readonly clientInfo?: ClientInfo | undefined;
  readonly onStateChange: (change: StateChange) => void;
  readonly reopenSession: boolean;
  /** Undefined if no separate thread renews the session. */
  readonly busy?: BusyOptions | undefined;
}

/**
 * The default state listener. It warns when a session expires, because calls continue on a new session and
 * the application might not notice that its locks and session keys are gone.
 */
function warnOfLoss(change: StateChange): void {
  if (change !== "expired") return;
  warn(
    "QUORATE_SESSION_EXPIRED",
    'a session expired, and its locks, leaderships and keys put with `lease: "session"` are gone. Use `onStateChange` to recreate them, or connect with `reopenSession: false` to make later calls fail',
  );
}

/** Fills in the defaults. */
export function resolveOptions(options: ConnectOptions): ClientOptions {
  const { sendClientInfo = process.env.QUORATE_CLIENT_INFO !== "off" } = options;
  return {
    clientInfo: sendClientInfo ? ownClientInfo(options.applicationName) : undefined,
    sessionTtlMs: Math.ceil(options.sessionTtlMs ?? 10_000),
    requestTimeoutMs: options.requestTimeoutMs ?? 5_000,
    connectTimeoutMs: options.connectTimeoutMs ?? 5_000,
    backoff: { baseMs: options.backoff?.baseMs ?? 20, maxMs: options.backoff?.maxMs ?? 1_000 },
    followLeader: options.followLeader ?? true,
    onStateChange: options.onStateChange ?? (options.reopenSession === false ? () => undefined : warnOfLoss),
    reopenSession: options.reopenSession ?? true,
  };
}
