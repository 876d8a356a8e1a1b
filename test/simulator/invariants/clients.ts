import { hasSharedAddress } from "../network/paths.js";
import type { ClientEvent } from "../observation.js";
import { type Activity, additionOf, type ProbePlan } from "../workload/probe-plan.js";
import { type ClientStatus, hostOf, type ProgressBounds, servableSinceMs } from "./progress.js";
import { violated } from "./violation.js";

/** The promise in docs/guarantees.md for each kind of a client's traffic: a burst, and then a rate. */
const DIALS = { burst: 8, perSecond: 20, windowMs: 2_000 };
/** The share of its TTL within which a lease is renewed once its client can be served. */
const RENEWAL_SHARE = 0.6;

interface RunningProbe {
  readonly host: string;
  readonly plan: ProbePlan;
  readonly startedMs: number;
  isConnected: boolean;
  /** The timeouts since the last check. */
  readonly timeouts: Extract<ClientEvent, { kind: "probeTimedOut" }>[];
}

/** The name under which a run counts the outages that were judged for an activity on a path. */
export function pairCounter(path: string, activity: string): string {
  return `judged ${activity} by ${path}`;
}

/**
 * CLIENT: a session that cannot have been renewed for its TTL is not reported as connected. No lease or watch
 * times out while its client can be served. A client dials at a limited rate. Without a session, it does not
 * keep its process alive after its last call; once it is closed, it has no timer, dial or connection.
 */
export class ClientPromises {
  readonly #bounds: ProgressBounds;
  readonly #probes = new Map<number, RunningProbe>();

  constructor(bounds: ProgressBounds) {
    this.#bounds = bounds;
  }

  event(event: ClientEvent): void {
    const probe = "probe" in event && event.probe !== undefined ? this.#probes.get(event.probe) : undefined;
    switch (event.kind) {
      case "probeStarted": {
        const { plan, trueMs: startedMs } = event;
        const host = hostOf(event.client);
        this.#probes.set(event.probe, { host, plan, startedMs, isConnected: false, timeouts: [] });
        return;
      }
      case "probeState":
        if (probe !== undefined) probe.isConnected = event.state === "connected" || event.state === "resumed";
        return;
      case "probeTimedOut":
        probe?.timeouts.push(event);
        return;
      case "probeStopped":
        this.#probes.delete(event.probe);
        if (probe !== undefined) checkDials(probe.plan, event.dialsMs);
        return;
      case "probeLeft":
        if (event.handles.length > 0)
          violated("CLIENT", `a client leaves a timer, dial or connection after ${event.after}`, {
            ...event,
          });
        return;
      default:
        return;
    }
  }

  /** Returns the pairs whose promised time has run out since the latest fault, for a probe that saw it. */
  poll(clients: readonly ClientStatus[], nowMs: number): string[] {
    const judged: string[] = [];
    for (const [id, probe] of this.#probes) {
      const status = clients.find(({ host }) => host === probe.host);
      if (status === undefined) continue;
      const { plan, isConnected, timeouts } = probe;
      const { lostSinceMs = nowMs } = status;
      if (isConnected && nowMs - lostSinceMs > this.#bounds.lapsedMs(plan.sessionTtlMs))
        violated("CLIENT", "a session that may have expired is reported as connected", {
          id,
          plan,
          lostSinceMs,
        });
      const isBalanced = hasSharedAddress(plan.path);
      const servableMs = nowMs - (servableSinceMs(status, isBalanced) ?? nowMs);
      for (const { what, timeoutMs } of timeouts.splice(0)) {
        const withinMs =
          what === "lease" ? RENEWAL_SHARE * timeoutMs : this.#bounds.waitMs(status, { isBalanced });
        if (withinMs < Math.min(servableMs, timeoutMs))
          violated("CLIENT", `a ${what} times out although its client can be served`, {
            id,
            plan,
            servableMs,
          });
      }
      if (probe.startedMs >= status.faultMs) continue;
      const isDue = (activity: Activity): boolean =>
        servableMs > this.#bounds.waitMs(status, { isBalanced, addition: additionOf(plan, activity) });
      for (const activity of plan.activities.filter(isDue)) judged.push(pairCounter(plan.path, activity));
    }
    return judged;
  }
}

function checkDials(plan: ProbePlan, dialsMs: readonly number[]): void {
  const has = (...wanted: Activity[]): boolean => wanted.some((each) => plan.activities.includes(each));
  // Calls, keepalives, the session and watches have separate connections.
  const kinds = [true, plan.session || has("lease"), plan.session, has("watch", "heldLock", "waitingLock")];
  const dialsMax = kinds.filter(Boolean).length * (DIALS.burst + (DIALS.perSecond * DIALS.windowMs) / 1_000);
  const excess = dialsMs.find(
    (atMs, i) => atMs - (dialsMs[i - dialsMax - 1] ?? -DIALS.windowMs) < DIALS.windowMs,
  );
  if (excess !== undefined)
    violated("CLIENT", `a client dials more than ${dialsMax} times in ${DIALS.windowMs} ms`, {
      plan,
      excess,
    });
}
