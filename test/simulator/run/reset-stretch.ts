import type { RaftView } from "../cluster/raft-view.ts";
import type { SimulatedNode } from "../cluster/simulated-node.ts";
import { violated } from "../invariants/violation.ts";
import type { Lane } from "../network/network.ts";
import type { RunParts } from "./run-parts.ts";

/** Number of resets that allow an immediate reconnect, and milliseconds between them. */
const RESETS = 3;
const RESET_INTERVAL_MS = 500;
/** Milliseconds for which the two nodes cannot reconnect after the last reset. */
const CUT_OFF_MS = 3_000;
/** Maximum number of premature campaigns of a node per disconnection from its leader. */
const EARLY_CAMPAIGNS = 2;
/** Salt for a fork of the run's random source; must be unique. */
const RESET_STRETCH_SALT = 77;

type LedNode = SimulatedNode & { readonly view: RaftView };

/**
 * CALM, at the end of a fault-free period: resets the connections between the leader and one follower while
 * all nodes keep running. The majority is still in contact with the leader, so the term stays the same, no
 * other node campaigns, and the follower starts only a bounded number of pre-votes.
 */
export function passResets(parts: RunParts): void {
  const { cluster, network, options, random, pass } = parts;
  const leader = cluster.leader;
  if (leader?.view === undefined) return;
  const { voters } = leader.view.configuration();
  const others = cluster.live.filter((node): node is LedNode => isLedBy(node, leader.view));
  const followers = others.filter(({ view }) => voters.includes(view.id));
  // The leader must keep its majority when one follower is disconnected.
  if (followers.length <= voters.length / 2) return;
  const follower = random.fork(RESET_STRETCH_SALT).pick(followers);
  const { term } = leader.view;
  const before = new Map(others.map((node) => [node, node.view.campaigns]));

  const poll = (): void => {
    const { view } = leader;
    if (view?.role !== "leader" || view.term !== term) {
      violated("CALM", `${leader.name} is deposed though a majority hears it`, { term, now: view?.term });
    }
    for (const [node, campaigns] of before) {
      const begun = node.view.campaigns - campaigns;
      const due = 1 + (2 * CUT_OFF_MS) / options.electionTimeoutMs;
      const most = node === follower ? EARLY_CAMPAIGNS * (RESETS + 1) + due : 0;
      if (begun <= most) continue;
      violated("CALM", `${node.name} campaigns ${begun} times while a majority hears the leader`, { most });
    }
  };
  const reset = (): void => {
    network.reset(leader.name, follower.name);
    network.reset(follower.name, leader.name);
  };
  for (let i = 0; i < RESETS && !parts.failed; i++) {
    reset();
    pass(RESET_INTERVAL_MS);
    poll();
  }
  const release = network.blockLanes(lanesBetween(leader.name, follower.name));
  reset();
  pass(CUT_OFF_MS);
  release();
  if (!parts.failed) poll();
}

function isLedBy({ view }: SimulatedNode, leader: RaftView | undefined): boolean {
  return view !== undefined && view !== leader && view.leader === leader?.id && view.term === leader.term;
}

function lanesBetween(a: string, b: string): readonly Lane[] {
  return [
    [a, b, "there"],
    [a, b, "back"],
    [b, a, "there"],
    [b, a, "back"],
  ];
}
