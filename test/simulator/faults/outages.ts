import type { SimulatedNode } from "../cluster/simulated-node.ts";
import { SINGLE_FAULT_AFTER_MS } from "../invariants/further-faults.ts";
import { lostHandshakeMs } from "../invariants/progress.ts";
import { stormMs } from "../run/outage-theme.ts";
import { lagFor } from "./lag.ts";
import { between } from "./links.ts";
import type { OutageKind } from "./outage-log.ts";
import { pauseFor } from "./processes.ts";
import type { Scene } from "./scene.ts";

/**
 * Durations of an outage, in milliseconds. The first is well above the recovery time, so healing is no help.
 * The second also outlasts a session's TTL, a proxy's health checks and the promise to a lock holder.
 */
const OUTAGES_MS = [6_000, 16_000] as const;
/** Milliseconds between outages, in which the nodes catch up and the sessions return to the leader. */
const REST_MS = 4_000;
/** This share of outages may follow after that rest, while clients are still patient. The others wait. */
const FURTHER_FAULT_SHARE = 0.3;
const ELECTION_MS = 2_000;
/** Where handshakes are slow, this share of outages is a restart, after which every client needs one. */
const STORM_RESTART_SHARE = 0.4;

/** When the next outage of each run may begin. */
const freeAtMs = new WeakMap<object, number>();

/** An outage of the nodes in `zone`, which are a minority. `others` and `clients` are host names. */
interface Outage {
  readonly scene: Scene;
  readonly zone: readonly SimulatedNode[];
  readonly others: readonly string[];
  readonly clients: readonly string[];
  readonly durationMs: number;
}

const namesOf = (nodes: readonly SimulatedNode[]): string[] => nodes.map(({ name }) => name);
const allOf = ({ zone, others }: Outage): string[] => [...namesOf(zone), ...others];

function separate({ scene, durationMs }: Outage, side: readonly string[], others: readonly string[]): void {
  scene.later(durationMs, "heal", scene.network.block(between(side, others)));
}

const outages: Readonly<Record<OutageKind, (outage: Outage) => void>> = {
  darkZone: (outage) => separate(outage, namesOf(outage.zone), [...outage.others, ...outage.clients]),
  partitionedZone: (outage) => separate(outage, namesOf(outage.zone), outage.others),
  cutClients: (outage) => separate(outage, namesOf(outage.zone), outage.clients),
  darkCluster: (outage) => separate(outage, allOf(outage), outage.clients),
  forgetfulNat: (outage) => {
    for (const client of outage.clients)
      for (const node of allOf(outage)) outage.scene.network.forget(client, node);
  },
  frozen: ({ scene, zone, durationMs }) => {
    for (const { process } of zone) if (process !== undefined) pauseFor(scene, process, durationMs);
  },
  killed: ({ scene: { cluster, random }, zone, durationMs }) => {
    const losesPower = random.chance(0.5);
    for (const node of zone) cluster.killForAWhile(node, losesPower, durationMs);
  },
  noQuorum: (outage) => {
    for (const [i, node] of allOf(outage).entries()) separate(outage, [node], allOf(outage).slice(0, i));
  },
  restart: ({ scene: { cluster }, durationMs }) => {
    for (const node of cluster.live) cluster.killForAWhile(node, false, durationMs);
  },
  laggingFollower: ({ scene, zone, durationMs }) => {
    for (const { name } of zone) lagFor(scene, name, durationMs);
  },
};

/** The outages in which no client can be served. The promised time starts when they end. */
const total: ReadonlySet<string> = new Set<OutageKind>(["darkCluster", "noQuorum", "restart"]);

/** Starts a fault that lasts for several seconds and usually hits the leader, unless one is active. */
export function outage(scene: Scene): boolean {
  const { cluster, network, world, random } = scene;
  const { leader, live } = cluster;
  if (leader === undefined || world.nowMs < (freeAtMs.get(network) ?? REST_MS)) return false;
  const durationMs = random.pick(OUTAGES_MS);
  const followers = random.shuffled(live.filter((node) => node !== leader));
  const isStorm = stormMs(scene.options) > 0 && random.chance(STORM_RESTART_SHARE);
  const [name, start] = isStorm ? ["restart", outages.restart] : random.pick(Object.entries(outages));
  const nodes =
    name !== "laggingFollower" && random.chance(0.7) ? [leader, ...followers] : [...followers, leader];
  const size = random.integer(1, Math.max(1, Math.floor((nodes.length - 1) / 2)));
  const zone = nodes.slice(0, size);
  world.trace.note(world.nowMs, "nemesis", "outage", () => `${name} ${namesOf(zone)} ${durationMs} ms`);
  const hit = total.has(name) || name === "forgetfulNat" ? nodes : zone;
  const untilMs = world.nowMs + durationMs + (total.has(name) ? REST_MS + stormMs(scene.options) : 0);
  const servableMs = world.nowMs + (total.has(name) ? durationMs : 0);
  const lostMs = lostHandshakeMs({ outageKind: name }, stormMs(scene.options));
  const singleAtMs = random.chance(FURTHER_FAULT_SHARE)
    ? 0
    : servableMs + ELECTION_MS + SINGLE_FAULT_AFTER_MS + lostMs;
  freeAtMs.set(network, Math.max(untilMs + REST_MS, singleAtMs));
  scene.outageLog.began({ kind: name, nodes: namesOf(hit), hitsLeader: hit.includes(leader), untilMs });
  const clients = scene.clients().map(({ host }) => host);
  start({ scene, zone, others: namesOf(nodes.slice(size)), clients, durationMs });
  return true;
}
