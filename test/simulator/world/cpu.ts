import { currentProcess, currentWorld } from "./world.ts";

/** Milliseconds of CPU time, as measured during reconnect storms on an AMD EPYC, under Node.js 20. */
const COSTS_MS = {
  /** A TLS handshake with its HTTP/2 session. */
  handshake: 3.4,
  /** The same in native code. A proxy's other work is negligible beside it. */
  proxyHandshake: 1.4,
  stream: 0.63,
  /** A client's message, including the Raft messages that it causes. */
  request: 0.4,
} as const;

/** The kinds of work that cost CPU time. */
export type Work = keyof typeof COSTS_MS;

/**
 * Charges the current process for some work. If its CPU is limited, all its later events wait until that work
 * is done, including its timers and Raft's messages.
 */
export function spend(work: Work): void {
  const process = currentProcess();
  const world = currentWorld();
  world.workMs.set(process.host, (world.workMs.get(process.host) ?? 0) + COSTS_MS[work]);
  if (process.cores < Number.POSITIVE_INFINITY) world.occupy(process, COSTS_MS[work] / process.cores);
}
