import type { LocalCluster } from "../../cluster/local-cluster.ts";

/** A change of leader, as logged by a node. */
interface Leadership {
  readonly atMs: number;
  /** Whether the node itself became the leader. */
  readonly self: boolean;
}

/** Counts the leader changes logged so far, excluding one node's log. */
export function countLeaderships(cluster: LocalCluster, except: number): number {
  return logged(cluster, except).length;
}

/**
 * Reads from the other nodes' logs how long after `sinceMs` they detected the loss of the leader and elected
 * a new one.
 */
export function succession(
  cluster: LocalCluster,
  leader: number,
  sinceMs: number,
): { readonly missedMs: number; readonly electedMs: number } {
  const changes = logged(cluster, leader).filter(({ atMs }) => atMs >= sinceMs);
  const first = (matches: (change: Leadership) => boolean): number =>
    Math.min(...changes.filter(matches).map(({ atMs }) => atMs)) - sinceMs;
  return { missedMs: first(() => true), electedMs: first(({ self }) => self) };
}

function logged(cluster: LocalCluster, except: number): Leadership[] {
  return cluster.endpoints.flatMap((_, i) => (i === except ? [] : leaderships(cluster.log(i))));
}

function leaderships(log: string): Leadership[] {
  return log.split("\n").flatMap((line) => {
    if (!line.includes('"leadership changed"')) return [];
    const { time, self } = JSON.parse(line) as { readonly time: string; readonly self: boolean };
    return [{ atMs: Date.parse(time), self }];
  });
}
