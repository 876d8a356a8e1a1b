import type { RaftView } from "../cluster/raft-view.ts";
import { mend } from "../faults/disks.ts";
import { passToPreferredLeader } from "./preferred-leader.ts";
import { passResets } from "./reset-stretch.ts";
import type { RunParts } from "./run-parts.ts";
import { keepsLeases } from "./themes.ts";

/** Milliseconds for administrators to finish their tasks; otherwise the fault-free period is not checked. */
const ADMINISTRATORS_MAX_MS = 10_000;
/**
 * Milliseconds to wait for recovery after healing. Covers peers reconnecting after a hung dial, an election
 * with split votes, and clients resolving failed operations and failing over.
 */
const SETTLE_MS = 12_000;
/** Milliseconds between two checks. */
const POLL_INTERVAL_MS = 250;
/** Minimum log size with which a member that was briefly down can catch up without a snapshot. */
const LONG_LOG_ENTRIES = 100;
const LONG_LOG_BYTES = 1_000_000;

/** Heals all faults for a while. Clients keep running, and every request must be served. */
export function passCalm(parts: RunParts, judgedMs: number): void {
  const { world, administrator, nemesis, options, pass } = parts;
  nemesis.stop();
  heal(parts);
  const patientUntilMs = world.nowMs + ADMINISTRATORS_MAX_MS;
  while (administrator.busy && world.nowMs < patientUntilMs && !parts.failed) pass(POLL_INTERVAL_MS);
  if (!administrator.busy && !parts.failed) {
    pass(SETTLE_MS);
    // If some nodes do not know the priorities yet, the leader may change as soon as they do.
    if (passToPreferredLeader(parts) || options.leaderPriorities.length === 1) {
      judge(parts, judgedMs);
      if (!parts.failed && !keepsLeases(options)) passResets(parts);
    }
  }
  if (!parts.failed) nemesis.start();
}

function judge(parts: RunParts, judgedMs: number): void {
  const { world, observer, pass } = parts;
  begin(parts);
  const untilMs = world.nowMs + judgedMs;
  while (world.nowMs < untilMs && !parts.failed) {
    pass(POLL_INTERVAL_MS);
    observer.pollCalm(viewsOf(parts), world.nowMs);
  }
  if (!parts.failed) observer.calmEnds(world.nowMs);
}

function heal({ world, network, cluster, options, clients }: RunParts): void {
  network.heal();
  for (const node of cluster.nodes.values()) {
    mend(world, node, options);
    if (node.process !== undefined) world.resume(node.process);
    if (!node.damaged && !node.leaving) cluster.boot(node);
  }
  for (const process of clients.processes) world.resume(process);
}

function begin(parts: RunParts): void {
  const { world, observer, options, cluster, clients } = parts;
  const lost = clients.strandedFrom(cluster.liveMembers).map(({ host }) => host);
  observer.calmBegins(
    {
      members: cluster.members,
      reaches: (client) => !lost.includes(client.split(".", 1)[0] ?? ""),
      catchesUp:
        Math.min(...options.logEntriesKept) >= LONG_LOG_ENTRIES && options.logBytesKept >= LONG_LOG_BYTES,
    },
    world.nowMs,
  );
}

function viewsOf({ cluster }: RunParts): RaftView[] {
  return cluster.live.flatMap(({ view }) => view ?? []);
}
