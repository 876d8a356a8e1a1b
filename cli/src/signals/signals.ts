import { constants } from "node:os";

/** Signals that end a command gracefully: Ctrl-C, a supervisor's stop, a closed terminal, Ctrl-\. */
export const endingSignals = ["SIGINT", "SIGTERM", "SIGHUP", "SIGQUIT"] as const;

/** An OS signal that terminates a command. */
export type EndingSignal = (typeof endingSignals)[number];

/** Signals that a terminal sends to its whole foreground process group on Ctrl-C, Ctrl-\ and resize. */
export const terminalSignals: ReadonlySet<NodeJS.Signals> = new Set(["SIGINT", "SIGQUIT", "SIGWINCH"]);

/** Signals that are only forwarded to the child command. Without a listener they would kill this process. */
const otherSignals = [
  ...(["SIGUSR1", "SIGUSR2", "SIGALRM", "SIGVTALRM", "SIGWINCH"] as const),
  ...(["SIGXCPU", "SIGXFSZ", "SIGPWR", "SIGIO", "SIGURG"] as const),
];

/** Signals forwarded to a command that runs under a lock. SIGKILL and SIGSTOP cannot be caught. */
export const forwardedSignals: readonly NodeJS.Signals[] = [...endingSignals, ...otherSignals].filter(
  (signal) => signal in constants.signals,
);

/** Whether a value, such as an abort's reason, names a signal that ends a command. */
export function isEndingSignal(value: unknown): value is EndingSignal {
  return endingSignals.some((each) => each === value);
}

/** The signal with which to end a program: the one that is the reason of an abort, or else SIGTERM. */
export function endingSignalOf(reason: unknown): EndingSignal {
  return isEndingSignal(reason) ? reason : "SIGTERM";
}
