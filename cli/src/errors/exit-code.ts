import { constants } from "node:os";

/**
 * The exit codes of `quorate`, as documented in its help. Scripts depend on them: never renumber.
 * `proto/src/error-definitions.ts` assigns one to each error code of the cluster.
 */
export const exitCode = {
  ok: 0,
  /** Key not found, compare failed, lock wait timed out, or any failure without a more specific code. */
  failed: 1,
  /** The command line, a path or a value is wrong; or a port or data directory cannot be used. */
  usage: 2,
  /** No quorum, no reachable node, or a timeout. The request had no effect. */
  unavailable: 3,
  /** The mutation may or may not have happened. */
  outcomeUnknown: 4,
  /** The mutation failed its fencing check, or the lock, leadership or session was lost. */
  ownershipLost: 5,
  /**
   * The output could not be written, say because of a full disk. The request to the cluster was carried out.
   */
  output: 6,
  /** The cluster's history has changed, for example after a restore. The request had no effect. */
  historyChanged: 7,
  /** The caller is not authenticated, or lacks permission. The request had no effect. */
  notAllowed: 8,
} as const;

/** One of the documented exit codes, or the code of the command that `lock` or `elect` ran. */
export type ExitCode = number;

/** By shell convention, a process killed by a signal exits with this value plus the signal number. */
const SIGNAL_EXIT_CODE_BASE = 128;

/** Returns the conventional shell exit code for a signal, such as 130 for SIGINT. */
export function signalExitCode(signal: NodeJS.Signals): ExitCode {
  return SIGNAL_EXIT_CODE_BASE + constants.signals[signal];
}
