import type { EventEmitter } from "node:events";
import type { StreamHeartbeat } from "#proto";

const INTERVAL_MS = 250;
/** The number of intervals after which a problem is reported. */
const REPORTED_AFTER = 5;

/** What a scripted node knows about a stream whose client waits. */
export interface Wait {
  readonly hasQuorum: boolean;
  readonly hasRequests: boolean;
  /** Whether the node is a follower that has completed nothing since the previous heartbeat. */
  readonly isStuck: boolean;
}

/**
 * Sends heartbeats on a call while `wait` returns a value. They replace those of the server, which knows
 * nothing of the requests that a scripted node holds back.
 */
export function sendHeartbeats(
  call: EventEmitter,
  wait: () => Wait | undefined,
  send: (heartbeat: StreamHeartbeat) => void,
): void {
  let [unconfirmed, stuck] = [0, 0];
  const timer = setInterval(() => {
    const state = wait();
    unconfirmed = state?.hasQuorum === false ? unconfirmed + 1 : 0;
    stuck = state?.isStuck ? stuck + 1 : 0;
    if (state === undefined) return;
    send({
      $typeName: "quorate.v1.StreamHeartbeat",
      nextMs: 2 * INTERVAL_MS,
      noQuorum: unconfirmed >= REPORTED_AFTER,
      hasRequests: state.hasRequests,
      stalled: stuck >= REPORTED_AFTER,
    });
  }, INTERVAL_MS).unref();
  for (const end of ["cancelled", "error", "end"]) call.on(end, () => clearInterval(timer));
}
