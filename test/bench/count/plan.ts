/** The calls that can be counted. A lock is acquired and released. */
export const callNames = ["put", "get", "lock", "put-ttl"] as const;
export type CallName = (typeof callNames)[number];

/** The processes that can be counted. */
export const roles = ["leader", "follower", "client"] as const;
export type Role = (typeof roles)[number];

/** Calls in a window. They take a multiple of 500 ms, the interval at which a node writes its state. */
export const WINDOW_CALLS = 500;
/** Windows of each call that only warm up the code. */
export const WARM_UP_WINDOWS = 4;
/** Begins or ends a window. Neither Node.js nor Quorate uses this signal. */
export const WINDOW_SIGNAL = "SIGURG";

/** What to count. */
export interface Plan {
  readonly calls: readonly CallName[];
  readonly roles: readonly Role[];
}

/** The argument of `client.ts`, as JSON. */
export interface ClientTask {
  /** The URL of the SDK's entry point. */
  readonly sdk: string;
  readonly leaderEndpoint: string;
  readonly serverPids: readonly number[];
  readonly calls: readonly CallName[];
}
