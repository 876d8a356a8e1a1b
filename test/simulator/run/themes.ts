import type { Random } from "../world/random.ts";
import { productionBounds } from "./bound-tables.ts";
import { clones } from "./clones-theme.ts";
import { etcdClients } from "./etcd-theme.ts";
import { expiry } from "./expiry-theme.ts";
import type { SimulationOptions, WorkloadKind } from "./options.ts";
import { outages } from "./outage-theme.ts";
import { brokenQueues, contended, sharedWork, usersAndRights } from "./recipe-themes.ts";
import { drawBounds, drawReaderBounds } from "./server-bounds.ts";
import type { Theme } from "./theme-kinds.ts";
import { allNewest } from "./versions.ts";

export type { Theme } from "./theme-kinds.ts";

/** Relative frequency of each theme; "rights", "largeValues", "expiry" and "etcd" are drawn separately. */
const shares: readonly (readonly [Theme, number])[] = [
  ["everything", 5],
  ["elections", 2],
  ["staleLeaders", 2],
  ["members", 2],
  ["moves", 1],
  ["watchers", 1],
  ["readers", 1],
  ["snapshots", 1],
  ["sessions", 1],
  ["services", 1],
  ["sharedWork", 1],
  ["leases", 1],
  ["queues", 1],
  ["coordination", 1],
  ["connections", 1],
  ["load", 1],
  ["minorities", 1],
  ["pipelines", 1],
  ["identities", 1],
  ["history", 1],
];

export function drawTheme(random: Random): Theme {
  return random.pick(shares.flatMap(([theme, share]) => Array<Theme>(share).fill(theme)));
}

/**
 * Returns option overrides that focus a run on one theme. Rare bugs need a long sequence of faults of a few
 * kinds, which is unlikely when all kinds are mixed.
 */
export function concentrate(theme: Theme, random: Random): Partial<SimulationOptions> {
  return settings[theme](random);
}

const settings: Readonly<Record<Theme, (random: Random) => Partial<SimulationOptions>>> = {
  everything: () => ({}),
  /** Constant campaigns with delayed, duplicated and reordered messages, and diverging logs. */
  elections: (random) => ({
    electionTimeoutMs: 500,
    ...stormOfElections(random),
    ...(random.chance(0.25) ? lostElections : {}),
    workloads: ["registers"],
  }),
  /** Deposed leaders that have not noticed yet, and still receive client requests. */
  staleLeaders: (random) => ({
    clients: 4,
    electionTimeoutMs: 500,
    tempo: random.pick([1, 0.4]),
    clockDriftMax: random.pick([0, 0.1]),
    thinkMs: random.pick([10, 30]),
    faults: {
      pause: random.pick([800, 2_000]),
      slowLink: random.pick([500, 1_500]),
      transfer: random.pick([500, 1_500]),
      newLeader: 2_000,
      ...(random.chance(0.5) ? { reset: 1_000 } : {}),
      ...(random.chance(0.7) ? { isolateLeader: 1_500 } : {}),
      ...(random.chance(0.5) ? { oneWay: 1_500 } : {}),
    },
    workloads: ["registers"],
  }),
  /** Membership changes, two at a time, while the leader may be cut off with a minority. */
  members: (random) => ({
    electionTimeoutMs: 500,
    tempo: random.pick([1, 0.4]),
    concurrentChanges: true,
    thinkMs: 100,
    ...(random.chance(0.5) ? contested(random) : swarmOfChanges(random)),
    workloads: ["registers"],
  }),
  /**
   * Members change their address and become leader soon afterwards, while others learn of the change late.
   */
  moves: (random) => ({
    nodes: random.chance(0.7) ? 3 : 5,
    electionTimeoutMs: 500,
    logEntriesKept: random.pick([[5], [1_000]]),
    faults: {
      move: random.pick([1_000, 3_000]),
      ...(random.chance(0.3) ? { kill: 3_000 } : {}),
      ...(random.chance(0.3) ? { partition: 3_000 } : {}),
      ...(random.chance(0.3) ? { transfer: 3_000 } : {}),
      ...(random.chance(0.2) ? { membership: 3_000 } : {}),
    },
    workloads: ["registers"],
  }),
  /** Watches that constantly change nodes, over a history that is compacted almost at once. */
  watchers: (random) => ({
    clients: 4,
    logEntriesKept: [5],
    historyRevisionsKept: random.pick([3, 5, 10]),
    thinkMs: random.pick([30, 100]),
    tempo: random.pick([1, 0.4]),
    faults: {
      kill: random.pick([1_000, 3_000]),
      slowLink: random.pick([800, 2_000]),
      ...(random.chance(0.7) ? { oneWay: 1_500 } : {}),
      ...(random.chance(0.7) ? { pause: 1_500 } : {}),
      ...(random.chance(0.5) ? { isolateLeader: 2_000 } : {}),
      ...(random.chance(0.5) ? { clientPause: 2_000 } : {}),
      ...(random.chance(0.5) ? { oneConnection: 1_500, halfOpen: 3_000 } : {}),
    },
    workloads: random.chance(0.5) ? ["watches", "registers", "copies"] : ["watches", "registers", "locks"],
  }),
  /** Clients read their watches slowly, and history is retained long enough for them to catch up. */
  readers: (random) => ({
    clients: 2,
    electionTimeoutMs: 500,
    safetyMs: 10_000,
    logEntriesKept: random.pick([[5], [1_000], [1_000]]),
    historyRevisionsKept: random.pick([20, 1_000, 1_000]),
    historyKeptMs: random.pick([0, 0, 5_000]),
    thinkMs: random.pick([30, 60]),
    // Use responses small enough that a client may have read only part of a transaction.
    bounds: { ...drawBounds(random), ...drawReaderBounds(random), watchReplyBytesMax: 200 },
    faults: {
      slowReader: random.pick([500, 1_000]),
      ...(random.chance(0.3) ? { oneConnection: 3_000 } : {}),
      ...(random.chance(0.3) ? { kill: 4_000 } : {}),
      ...(random.chance(0.3) ? { clientPause: 3_000 } : {}),
    },
    workloads: random.chance(0.7) ? ["watches", "registers"] : ["watches", "strings", "locks"],
    calms: [],
  }),
  /**
   * One of the two connections between a pair of nodes fails for a long time. Other faults are rare, so the
   * leader stays the same.
   */
  connections: (random) => ({
    nodes: random.chance(0.7) ? 3 : 5,
    clients: 4,
    electionTimeoutMs: 500,
    tempo: random.pick([1, 3]),
    thinkMs: random.pick([100, 250]),
    faults: {
      oneConnection: random.pick([700, 1_500]),
      ...(random.chance(0.5) ? { reset: 1_500 } : {}),
      ...(random.chance(0.5) ? { halfOpen: 3_000 } : {}),
      ...(random.chance(0.2) ? { pause: 3_000 } : {}),
      ...(random.chance(0.2) ? { kill: 8_000 } : {}),
    },
    workloads: random.chance(0.5) ? ["watches", "registers"] : ["watches", "locks", "leases"],
  }),
  /**
   * Keeps logs short, so that a node needs a snapshot after a brief outage, and links slow, so that the
   * leader changes during the transfer.
   */
  snapshots: (random) => ({
    nodes: random.chance(0.5) ? 5 : 3,
    electionTimeoutMs: 500,
    logEntriesKept: random.pick([[5], [5, 20], [5, 1_000]]),
    appendBytesMax: random.pick([1, 300]),
    thinkMs: random.pick([20, 50]),
    tempo: random.pick([0.4, 0.15]),
    replayRate: random.pick([0, 0.02, 0.1]),
    faults: {
      slowLink: random.pick([200, 500]),
      congestion: random.pick([1_000, 4_000]),
      newLeader: random.pick([200, 1_000]),
      isolateLeader: random.pick([500, 2_000]),
      ...(random.chance(0.5) ? { partition: 1_000 } : {}),
      ...(random.chance(0.5) ? { kill: 1_500 } : {}),
      ...(random.chance(0.3) ? { diskStall: 2_000 } : {}),
    },
    workloads: random.chance(0.5) ? ["registers"] : ["registers", "strings"],
  }),
  /**
   * Short sessions under request bursts and hanging nodes, on clusters of every size. No other fault could
   * expire them.
   */
  sessions: (random) => {
    const nodes = random.pick([1, 2, 3, 3, 4]);
    return {
      nodes,
      electionTimeoutMs: 500,
      sessionTtlMs: random.pick([1_000, 2_000, 5_000]),
      clockDriftMax: random.pick([0, 0.01]),
      lossRate: 0,
      duplicationRate: 0,
      reorderingRate: 0,
      replayRate: 0,
      healAll: true,
      powerCycle: false,
      pendingReadsMax: random.pick([3, productionBounds.pendingReadsMax]),
      thinkMs: random.pick([30, 100, 600]),
      faults: nodes >= 3 ? { hang: random.pick([500, 2_000]) } : {},
      workloads: random.pick<WorkloadKind[]>([
        ["bursts"],
        ["bursts", "leases"],
        ["registers", "locks", "leases"],
        ["registers", "elections", "leases"],
      ]),
    };
  },
  /** Writes that are not awaited, while forwarded proposals are lost or delayed and leaders change. */
  pipelines: (random) => ({
    nodes: 3,
    clients: 3,
    electionTimeoutMs: 500,
    thinkMs: random.pick([100, 300]),
    faults: {
      transfer: 1_000,
      partition: 2_000,
      pause: 2_000,
      ...(random.chance(0.5) ? { kill: 2_000 } : {}),
    },
    workloads: ["pipelines", "registers"],
  }),
  /** Service instances register themselves while their short sessions repeatedly expire. */
  services: (random) => ({
    clients: 3,
    electionTimeoutMs: 500,
    sessionTtlMs: random.pick([1_000, 1_500]),
    thinkMs: random.pick([100, 250]),
    historyRevisionsKept: random.pick([5, 1_000]),
    spaceBytesMax: 0,
    faults: {
      clientPause: random.pick([1_000, 2_000]),
      ...(random.chance(0.5) ? { clientKill: 3_000 } : {}),
      ...(random.chance(0.5) ? { partition: 3_000 } : {}),
      ...(random.chance(0.5) ? { oneConnection: 2_000 } : {}),
      ...(random.chance(0.3) ? { isolateLeader: 3_000 } : {}),
      ...(random.chance(0.3) ? { kill: 3_000 } : {}),
    },
    workloads: ["services", "registers"],
  }),
  sharedWork,
  leases: lateRenewals,
  expiry,
  queues: brokenQueues,
  coordination: contended,
  /**
   * Continuous puts, during faults and a fault-free period, to starve any code that waits for an idle moment.
   */
  load: (random) => ({
    clients: 1,
    electionTimeoutMs: 500,
    safetyMs: 5_000,
    latencyMs: random.pick([0.3, 1]),
    jitterMs: random.pick([0.1, 1]),
    syncMs: random.pick([0.5, 2]),
    lossRate: random.pick([0, 0, 0.02]),
    sessionTtlMs: 6_000,
    logEntriesKept: random.pick([[20], [1_000], [1_000]]),
    logBytesKept: 100_000_000,
    faults: random.chance(0.5) ? { kill: 1_000 } : { pause: 1_000, slowLink: 1_500 },
    workloads: ["load"],
    calms: [{ afterMs: random.pick([2_000, 5_000]), judgedMs: 5_000 }],
    // Keep `uncommittedBytesMax` at its production value. Clients rejected by a lower one would retry
    // indefinitely, and exceed any latency limit.
    bounds: { ...drawBounds(random), uncommittedBytesMax: productionBounds.uncommittedBytesMax },
  }),
  /**
   * A minority is cut off for a long time, with no other faults. Clients of the majority are served, and the
   * others get errors.
   */
  minorities: (random) => ({
    nodes: random.chance(0.6) ? 3 : 5,
    clients: 4,
    electionTimeoutMs: 500,
    safetyMs: 40_000,
    lossRate: 0,
    clockDriftMax: random.pick([0, 0.01]),
    thinkMs: 250,
    faults: { minority: 2_000 },
    workloads: ["registers", "sentinels", "probes"],
    calms: [],
  }),
  outages,
  /** Entries that occupy a connection for longer than an election timeout, with few other faults. */
  largeValues: (random) => ({
    clients: 2,
    electionTimeoutMs: 500,
    safetyMs: 10_000,
    latencyMs: random.pick([1, 25]),
    jitterMs: 1,
    largeEntryMs: random.pick([1_000, 1_500]),
    lossRate: 0,
    duplicationRate: 0,
    reorderingRate: 0,
    replayRate: 0,
    logEntriesKept: [1_000],
    leadershipMs: 0,
    thinkMs: 1_000,
    versions: allNewest,
    faults: { transfer: 2_000, kill: 4_000 },
    workloads: ["registers"],
    calms: [{ afterMs: 8_000, judgedMs: 8_000 }],
  }),
  /** Links that lose large writes for a long time, and no other faults. */
  narrowLinks: (random) => ({
    clients: 3,
    electionTimeoutMs: 500,
    safetyMs: 28_000,
    lossRate: 0,
    appendBytesMax: productionBounds.appendBytesMax,
    thinkMs: 250,
    faults: { narrow: 1_000 },
    workloads: random.chance(0.5) ? ["registers", "sentinels"] : ["registers", "watches"],
    calms: [],
  }),
  identities: (random) => identities(random),
  /**
   * Containers change addresses and lose volumes without an administrator, next to a second cluster with the
   * same member names.
   */
  containers: (random) => ({
    autoReplace: true,
    staleNamesMs: random.pick([2_000, 10_000, 30_000]),
    clients: 2,
    electionTimeoutMs: 500,
    safetyMs: 40_000,
    thinkMs: 400,
    removeDeadAfterMs: 0,
    versions: allNewest,
    healAll: true,
    faults: {
      reusedAddress: random.pick([4_000, 12_000]),
      lostVolume: random.pick([3_000, 15_000]),
      ...(random.chance(0.5) ? { namesake: 8_000 } : {}),
      ...(random.chance(0.5) ? { slowDns: 15_000 } : {}),
      ...(random.chance(0.3) ? { partition: 8_000 } : {}),
      ...(random.chance(0.3) ? { power: 8_000 } : {}),
      ...(random.chance(0.3) ? { diskCrash: 5_000 } : {}),
      ...(random.chance(0.3) ? { transfer: 8_000 } : {}),
    },
    workloads: random.chance(0.5) ? ["registers"] : ["registers", "locks"],
    calms: [],
  }),
  clones,
  /**
   * Clusters lose all their data while clients keep running. Older versions are excluded, since they have no
   * history IDs.
   */
  history: (random) => ({
    electionTimeoutMs: 500,
    thinkMs: random.pick([50, 200]),
    historyRevisionsKept: random.pick([5, 1_000]),
    versions: allNewest,
  }),
  rights: usersAndRights,
  etcd: etcdClients,
};

/** Returns options for late lease renewals combined with leader changes and slow commits. */
function lateRenewals(random: Random): Partial<SimulationOptions> {
  return {
    clients: 4,
    electionTimeoutMs: random.pick([500, 1_000]),
    sessionTtlMs: random.pick([1_500, 6_000]),
    thinkMs: random.pick([50, 150]),
    tempo: random.pick([1, 0.4]),
    leadershipMs: random.pick([3_000, 5_000]),
    faults: {
      congestion: random.pick([1_000, 3_000]),
      transfer: random.pick([2_000, 4_000]),
      slowLink: random.pick([500, 2_000]),
      ...(random.chance(0.5) ? { diskStall: 1_500 } : {}),
      ...(random.chance(0.5) ? { isolateLeader: 3_000 } : {}),
      ...(random.chance(0.5) ? { reset: 2_000 } : {}),
      ...(random.chance(0.5) ? { clientPause: 2_000 } : {}),
      ...(random.chance(0.3) ? { kill: 3_000 } : {}),
      ...(random.chance(0.3) ? { clientKill: 4_000 } : {}),
    },
    workloads: random.chance(0.5) ? ["leases", "registers"] : ["leases", "locks"],
  };
}

/**
 * Returns whether the faults are mild enough that no renewed session or lease may expire: at most one node
 * hangs at a time, the other nodes form a majority, and the network, disks and clocks are healthy.
 */
export function keepsLeases(options: SimulationOptions): boolean {
  const { faults, nodes, lossRate, duplicationRate, reorderingRate, replayRate } = options;
  const harmless = Object.keys(faults).every((kind) => kind === "hang" && nodes >= 3);
  const sound = lossRate + duplicationRate + reorderingRate + replayRate === 0 && options.latencyMs <= 5;
  const kept = options.healAll && !options.powerCycle && options.syncMs <= 10;
  return harmless && sound && kept && options.clockDriftMax <= 0.01 && options.jitterMs <= 10;
}

/**
 * Members lose their disk, some right after the first election, and restart as initial or joining members.
 * Processes also start on copied data directories, next to the original node or in its place.
 */
const identities = (random: Random): Partial<SimulationOptions> => ({
  nodes: random.chance(0.5) ? 3 : 5,
  electionTimeoutMs: 500,
  losesDiskEarly: random.chance(0.5),
  latencyMs: random.pick([1, 5, 20]),
  faults: {
    copy: random.pick([1_500, 4_000]),
    ...(random.chance(0.5) ? { wipe: 4_000 } : {}),
    ...(random.chance(0.5) ? { kill: 3_000 } : {}),
    ...(random.chance(0.3) ? { partition: 3_000 } : {}),
    ...(random.chance(0.3) ? { power: 4_000 } : {}),
    ...(random.chance(0.3) ? { membership: 4_000 } : {}),
  },
  workloads: ["registers"],
});

/** All kinds of membership changes, combined with many faults. */
function swarmOfChanges(random: Random): Pick<SimulationOptions, "nodes" | "faults"> {
  return {
    nodes: random.pick([3, 4, 5]),
    faults: {
      membership: random.pick([100, 300]),
      partition: random.pick([600, 1_500]),
      isolateLeader: random.pick([800, 2_000]),
      newLeader: random.pick([200, 1_000]),
      ...(random.chance(0.5) ? { congestion: 2_000 } : {}),
      ...(random.chance(0.5) ? { transfer: 1_000 } : {}),
      ...(random.chance(0.3) ? { kill: 2_000 } : {}),
    },
  };
}

/**
 * Returns options under which member removals are sent to partitioned leaders. Other faults are rare, so that
 * each side can finish its changes.
 */
function contested(random: Random): Pick<SimulationOptions, "nodes" | "faults"> {
  return {
    nodes: random.pick([4, 5]),
    faults: {
      contestedRemoval: random.pick([500, 1_500]),
      // Lets the cluster grow again between removals.
      membership: 1_000,
      ...(random.chance(0.3) ? { kill: 4_000 } : {}),
    },
  };
}

function stormOfElections(random: Random): Partial<SimulationOptions> {
  return {
    nodes: random.chance(0.8) ? 5 : 3,
    tempo: random.pick([0.4, 0.15]),
    lossRate: random.pick([0, 0.02, 0.1]),
    duplicationRate: random.pick([0, 0.1, 0.3]),
    reorderingRate: random.pick([0, 0.1, 0.3]),
    appendBytesMax: random.pick([1, 1, 300]),
    thinkMs: random.pick([50, 200]),
    faults: {
      congestion: random.pick([400, 2_000]),
      isolateLeader: random.pick([500, 2_000]),
      newLeader: random.pick([100, 500]),
      partition: random.pick([2_000, 8_000]),
      transfer: random.pick([500, 2_000]),
      ...(random.chance(0.5) ? { kill: 1_500 } : {}),
      ...(random.chance(0.5) ? { reset: 500 } : {}),
    },
  };
}

/**
 * Leadership transfers in which the target's vote requests are lost. The target is left in a newer term than
 * the leader, and no other fault forces a new election.
 */
const lostElections: Partial<SimulationOptions> = {
  nodes: 3,
  lossRate: 0.4,
  faults: { transfer: 800 },
};
