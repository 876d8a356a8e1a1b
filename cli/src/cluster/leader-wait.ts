import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterView } from "./cluster-view.ts";

/** Milliseconds between two attempts. */
const RETRY_INTERVAL_MS = 250;

/** Reads the cluster's status until it has a leader or `waitMs` have passed, and returns the last status. */
export async function waitForLeader<View extends ClusterView>(
  read: () => Promise<View>,
  waitMs: number,
): Promise<View> {
  const deadlineMs = performance.now() + waitMs;
  let previous: View | undefined;
  let current = await read();
  while (!isConclusive(current, previous) && performance.now() < deadlineMs) {
    await sleep(RETRY_INTERVAL_MS);
    previous = current;
    current = await read();
  }
  return current;
}

/**
 * The nodes respond at different moments, so one may name a leader that was asked before it had started or
 * won. A leader is unreachable only if it also fails to respond after it has been named.
 */
function isConclusive(current: ClusterView, previous: ClusterView | undefined): boolean {
  const { leadership } = current;
  if (leadership.state !== "led") return false;
  if (leadership.isReachable) return true;
  const wasNamed = previous?.leadership.state === "led" && previous.leadership.leader === leadership.leader;
  return wasNamed && !hasResponded(current, leadership.leader);
}

/** Whether the node with this name has reported its status. */
export function hasResponded({ nodes }: ClusterView, name: string): boolean {
  return nodes.some((node) => node.name === name && node.role !== "unreachable");
}
