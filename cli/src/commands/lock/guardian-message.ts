/** A message from the guardian process (see guardian-process.ts) to its parent. */
export type GuardianMessage =
  | { readonly kind: "started"; readonly pid: number }
  /** The command could not be started. `code` is the system error code, such as ENOENT. */
  | { readonly kind: "failed"; readonly code: string; readonly reason: string }
  | { readonly kind: "ended"; readonly code: number | null; readonly signal: NodeJS.Signals | null }
  /** The deadline passed, so the command is being stopped. An `ended` follows. */
  | { readonly kind: "overdue" };

/** A command for the guardian process to run. */
export interface Job {
  readonly command: readonly [program: string, ...args: string[]];
  /** Variables added to the command's environment. */
  readonly env: Readonly<Record<string, string>>;
  /** The command's stdin. If undefined, it inherits that of the guardian. */
  readonly input: Uint8Array | undefined;
  /**
   * Set if the command stays in the terminal's foreground group: the name of a variable that marks its processes.
   * Otherwise it gets its own session.
   */
  readonly marker: string | undefined;
  /** The time between SIGTERM and SIGKILL. */
  readonly graceMs: number;
  /** When the command is stopped, as a time of {@link machineTimeMs}. */
  readonly deadlineMs: number;
}

/** A command on a terminal that another guardian runs. */
export interface WatchedJob extends Pick<Job, "graceMs" | "deadlineMs"> {
  /** Undefined until the command has started. The order is then repeated. */
  readonly pid: number | undefined;
  readonly marker: string;
  /** The process of `quorate`. */
  readonly callerPid: number;
}

/** A message to the guardian process. */
export type GuardianOrder =
  /** Starts a command. The previous one must have ended. */
  | { readonly kind: "start"; readonly job: Job }
  /** Kills that command one grace period after its deadline or the end of `quorate`, and does nothing else. */
  | { readonly kind: "watch"; readonly job: WatchedJob }
  /** Signals the command, which decides whether to end. */
  | { readonly kind: "forward"; readonly signal: NodeJS.Signals }
  /** Signals the command, and kills it after the grace period. */
  | { readonly kind: "stop"; readonly signal: NodeJS.Signals }
  /** Moves the deadline to this time of {@link machineTimeMs}. */
  | { readonly kind: "postpone"; readonly deadlineMs: number };

/** A monotonic clock that, unlike `performance.now()`, is the same in all processes of the machine. */
export function machineTimeMs(): number {
  return Number(process.hrtime.bigint() / 1_000_000n);
}
