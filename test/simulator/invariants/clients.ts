import { hasSharedAddress } from "../network/paths.ts";
import type { ClientEvent } from "../observation.ts";
import { type Activity, additionOf, type ProbePlan } from "../workload/probe-plan.ts";
import { checkDials } from "./dials.ts";
import { type ClientStatus, hostOf, type ProgressBounds, servableSinceMs } from "./progress.ts";
import { violated } from "./violation.ts";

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
 * times out while its client can be served. Without a session, a client does not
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
        return;
      case "dialled":
        checkDials(event);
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
        // A lease cannot wait for a proxy's health checks, so its time counts from the fault.
        const [withinMs, hadMs] =
          what === "lease"
            ? [RENEWAL_SHARE * timeoutMs + this.#bounds.stormMs, nowMs - (status.ledSinceMs ?? nowMs)]
            : [this.#bounds.waitMs(status, { isBalanced, plan }), servableMs];
        if (withinMs < Math.min(hadMs, timeoutMs))
          violated("CLIENT", `a ${what} times out although its client can be served`, {
            id,
            plan,
            hadMs,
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
