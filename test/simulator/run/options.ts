import { LEADER_PRIORITY_USUAL, type promotions } from "../../../server/src/options/server-options.ts";
import type { ProbePlan } from "../workload/probe-plan.ts";
import { Random } from "../world/random.ts";
import { productionBounds } from "./bound-tables.ts";
import { type Calm, drawCalms } from "./calm.ts";
import { type DrawnClientBounds, drawClientBounds } from "./client-bounds.ts";
import { type FaultKind, swarmFaultKinds } from "./fault-kinds.ts";
import { type DrawnBounds, drawBounds } from "./server-bounds.ts";
import { concentrate, drawTheme, type Theme } from "./themes.ts";
import { drawVersions, mixed, type Versions } from "./versions.ts";
import { rareWorkloads, type WorkloadKind, workloadKinds } from "./workload-kinds.ts";

export type { LastingKind, WorkloadKind } from "./workload-kinds.ts";

/** The options that fully determine a run. */
export interface SimulationOptions {
  readonly seed: number;
  /** The scenario that the run focuses on. */
  readonly theme: Theme;
  /** Number of initial members. */
  readonly nodes: number;
  readonly clients: number;
  /** Duration of the fault injection phase, in simulated milliseconds. */
  readonly safetyMs: number;
  /** Time allowed for the healed cluster to converge, in simulated milliseconds. */
  readonly livenessMs: number;
  readonly heartbeatMs: number;
  readonly electionTimeoutMs: number;
  /** One-way latency of a link, and mean of the random delay added to it. */
  readonly latencyMs: number;
  readonly jitterMs: number;
  /**
   * Milliseconds for which a large log entry occupies a connection between servers; 0 for no large entries.
   */
  readonly largeEntryMs: number;
  /** Milliseconds that a node needs for the handshake of an SDK client. It does one at a time. */
  readonly handshakeMs: number;
  /** Values of `--peer-frames`, assigned to the nodes round-robin. */
  readonly peerFrames: readonly ("on" | "off")[];
  /** Whether framed peer connections are refused, so that nodes fall back to gRPC. */
  readonly grpcOnlyProxy: boolean;
  /** Rates at which Raft messages are lost, duplicated and reordered. */
  readonly lossRate: number;
  readonly duplicationRate: number;
  readonly reorderingRate: number;
  /** Rate of messages that are delivered again, up to seconds later. */
  readonly replayRate: number;
  /** Whether requests are encoded and decoded in transit, as responses always are. */
  readonly encoding: boolean;
  /**
   * Log retention settings, one of which is picked for each node, since operators may configure nodes
   * differently.
   */
  readonly logEntriesKept: readonly number[];
  /** Each node gets one of these leader priorities. */
  readonly leaderPriorities: readonly number[];
  /** Whether learners are promoted to voters by an administrator or by the leader. */
  readonly promotion: (typeof promotions)[number];
  /**
   * How long a voter must be unresponsive before it may be removed, once it has a replacement. 0 disables
   * removal.
   */
  readonly removeDeadAfterMs: number;
  /** Whether nodes run with --auto-replace. */
  readonly autoReplace: boolean;
  /** The --cluster-scope of the nodes. */
  readonly clusterScope: string;
  /**
   * Maximum milliseconds for which DNS returns a server's previous IP address; 0 for a network without DNS.
   */
  readonly staleNamesMs: number;
  /** Maximum bytes in one AppendEntries; with 1, each entry is sent separately. */
  readonly appendBytesMax: number;
  /** The servers' internal limits, each either reduced or at its production value. */
  readonly bounds: DrawnBounds;
  /** The SDK's internal limits, each either reduced or at its production value. */
  readonly clientBounds: DrawnClientBounds;
  /** Maximum number of reads that may wait at a server. */
  readonly pendingReadsMax: number;
  readonly logBytesKept: number;
  readonly historyRevisionsKept: number;
  /** Milliseconds for which history is kept; 0 for unlimited. */
  readonly historyKeptMs: number;
  /** Maximum size of the store in bytes; 0 for unlimited. */
  readonly spaceBytesMax: number;
  /** Maximum deviation of any process's clock rate from simulation time, as a fraction. */
  readonly clockDriftMax: number;
  /** Mean delay between a server's event-loop iterations, to simulate a busy machine. */
  readonly turnDelayMs: number;
  /** Whether administrators may request several membership changes at the same time. */
  readonly concurrentChanges: boolean;
  /** The versions of the nodes. */
  readonly versions: Versions;
  /** Maximum milliseconds for an ordinary disk sync. */
  readonly syncMs: number;
  /**
   * Maximum time to copy the state database, as for a snapshot, in milliseconds. With 0, a copy takes two
   * event-loop iterations.
   */
  readonly copyMs: number;
  /** Whether all nodes are restored at the end, or only a majority of the voters. */
  readonly healAll: boolean;
  /** Whether all nodes lose power simultaneously before the final healing. */
  readonly powerCycle: boolean;
  /** Milliseconds between changes of leader once everything is healed; 0 for none. */
  readonly leadershipMs: number;
  /** Whether an initial member loses its disk as soon as a leader is elected, and restarts in join mode. */
  readonly losesDiskEarly: boolean;
  /** Mean milliseconds between two operations of a client. */
  readonly thinkMs: number;
  /** Mean milliseconds between a client's attempts to tamper with lock and election entries; 0 for none. */
  readonly vandalMs: number;
  /** Mean milliseconds between changes of users, roles and tokens; 0 turns authentication off. */
  readonly rightsMs: number;
  readonly sessionTtlMs: number;
  /** The number of further sessions that each client's `probes` workload opens. */
  readonly fleetSessions: number;
  /** What is fixed in the plans of the probes, instead of being drawn. */
  readonly probePlan?: Partial<ProbePlan>;
  /** Multiplier for fault durations. */
  readonly tempo: number;
  /** Mean milliseconds between two faults of each kind; missing kinds do not occur. */
  readonly faults: Readonly<Partial<Record<FaultKind, number>>>;
  readonly workloads: readonly WorkloadKind[];
  /** Periods without faults, in addition to `safetyMs`. */
  readonly calms: readonly Calm[];
  /** Further options of every node, by the name of their flag. */
  readonly flags?: Readonly<Record<string, string>>;
}

/** Options that the caller fixes, instead of deriving them from the seed. */
export type Overrides = Partial<SimulationOptions>;

/**
 * Possible intervals between leader rotations, in milliseconds. After two seconds, a leader deducts at least
 * half of its tenure from a lease's remaining time. Some intervals are shorter than the longest TTL.
 */
const leaderships = [0, 3_000, 5_000];

/** In most clusters all nodes have the same priority. */
const priorities = [[LEADER_PRIORITY_USUAL], [LEADER_PRIORITY_USUAL], [0, LEADER_PRIORITY_USUAL, 100]];

/** Default duration of the fault injection phase. A theme may extend it. */
const SAFETY_MS = 20_000;
/** Salts for forks of the options' random source; each must be unique. */
const VERSIONS_SALT = 1;
const ROTATION_SALT = 2;
const VANDAL_SALT = 3;
const WORKLOADS_SALT = 4;
const SPACE_SALT = 5;
const CLIENTS_SALT = 6;
const RESET_SALT = 7;
const RIGHTS_SALT = 8;
const PRIORITIES_SALT = 9;
const PROMOTION_SALT = 10;
const REMOVAL_SALT = 11;
const LARGE_SALT = 12;
const ETCD_SALT = 20;
const FRAMES_SALT = 21;
const NARROW_SALT = 22;
const CONTAINERS_SALT = 30;
const OUTAGES_SALT = 40;
const COPY_SALT = 13;
const HANDSHAKE_SALT = 14;
const EXPIRY_SALT = 15;

/** Share of runs that focus on users and permissions, replacing the drawn theme. */
const RIGHTS_SHARE = 0.05;
/** Share of runs that focus on large values. */
const LARGE_SHARE = 0.03;
/** Share of runs that focus on keys with a TTL, and on wall clocks. */
const EXPIRY_SHARE = 0.1;
/** Share of runs that focus on etcd clients. */
const ETCD_SHARE = 0.1;
/** Share of runs that focus on links that lose large writes. */
const NARROW_THEME_SHARE = 0.03;
/** Share of runs that focus on the recovery time after lasting faults. */
const OUTAGES_SHARE = 0.08;
/** Share of runs that focus on containers. */
const CONTAINERS_SHARE = 0.1;
/** Share of runs that focus on copied and rolled-back disks. */
const CLONES_SHARE = 0.05;
/** Fraction of mixed-fault runs in which disks sometimes run low on space. */
const LOW_SPACE_SHARE = 0.3;
/** Share of runs in which connections between running servers are reset. */
const RESET_SHARE = 0.4;
/** Share of runs with links that lose large writes. */
const NARROW_SHARE = 0.25;
/** Most runs use the framed peer transport, as in production. In the rest, some or all nodes use gRPC. */
const framings = [["on"], ["on"], ["on"], ["on"], ["on", "on", "off"], ["off"]] as const;

/** Draws a run's options from its seed: kinds and rates of faults, network, disks and so on. */
export function drawOptions(seed: number, overrides: Overrides = {}): SimulationOptions {
  const random = new Random(seed * 2 + 1);
  const nodes = random.chance(0.7) ? 3 : 5;
  // Ranges from occasional faults to faults so frequent that elections happen back to back.
  const tempo = random.pick([1, 1, 0.4, 0.15]);
  const density = random.pick([0.2, 0.4, 0.6]);
  const faults: Partial<Record<FaultKind, number>> = {};
  for (const kind of swarmFaultKinds) {
    if (random.chance(density)) faults[kind] = random.pick([2_000, 4_000, 8_000]) * tempo;
  }
  if (random.fork(SPACE_SALT).chance(LOW_SPACE_SHARE)) faults.lowSpace = 5_000;
  if (random.fork(RESET_SALT).chance(RESET_SHARE)) faults.reset = 3_000 * tempo;
  const narrow = random.fork(NARROW_SALT);
  if (narrow.chance(NARROW_SHARE)) faults.narrow = 4_000 * tempo;
  const frames = random.fork(FRAMES_SALT);
  const workloads: WorkloadKind[] = workloadKinds.filter(() => random.chance(0.5));
  const aside = random.fork(WORKLOADS_SALT);
  const rare = Object.entries(rareWorkloads).flatMap(([kind, share]) =>
    aside.chance(share) ? [kind as WorkloadKind] : [],
  );
  const messy = random.chance(0.4);
  const drawn: SimulationOptions = {
    seed,
    theme: drawTheme(random),
    nodes,
    clients: random.integer(2, 4),
    safetyMs: SAFETY_MS,
    livenessMs: 60_000,
    heartbeatMs: 100,
    electionTimeoutMs: random.pick([500, 500, 1_000]),
    latencyMs: random.pick([0.3, 1, 5]),
    jitterMs: random.pick([0.1, 1, 10]),
    largeEntryMs: 0,
    handshakeMs: random.fork(HANDSHAKE_SALT).pick([0.5, 2]),
    peerFrames: frames.pick(framings),
    grpcOnlyProxy: frames.chance(0.08),
    lossRate: messy ? random.pick([0, 0.01, 0.1]) : 0,
    duplicationRate: messy ? random.pick([0, 0.02, 0.1]) : 0,
    reorderingRate: messy ? random.pick([0, 0.05, 0.2]) : 0,
    replayRate: random.pick([0, 0, 0, 0.002, 0.02]),
    encoding: random.chance(0.1),
    logEntriesKept: random.pick([[5], [5, 20, 100], [5, 1_000], [100], [1_000]]),
    leaderPriorities: random.fork(PRIORITIES_SALT).pick(priorities),
    promotion: random.fork(PROMOTION_SALT).pick(["manual", "manual", "automatic"]),
    removeDeadAfterMs: random.fork(REMOVAL_SALT).pick([0, 0, 0, 2_000]),
    autoReplace: false,
    clusterScope: "",
    staleNamesMs: 0,
    appendBytesMax: random.pick([1, 300, 1_048_576]),
    bounds: drawBounds(random),
    clientBounds: drawClientBounds(random.fork(CLIENTS_SALT)),
    pendingReadsMax: productionBounds.pendingReadsMax,
    logBytesKept: random.pick([2_000, 100_000_000]),
    historyRevisionsKept: random.pick([5, 20, 1_000]),
    clockDriftMax: random.pick([0, 0, 0.01, 0.1]),
    turnDelayMs: random.pick([0, 0, 0.2, 3]),
    concurrentChanges: random.chance(0.3),
    versions: drawVersions(random.fork(VERSIONS_SALT)),
    tempo,
    syncMs: random.pick([0.5, 2, 10]),
    copyMs: random.fork(COPY_SALT).pick([0, 50, 200]),
    healAll: random.chance(0.8),
    powerCycle: random.chance(0.15),
    leadershipMs: random.fork(ROTATION_SALT).pick(leaderships),
    losesDiskEarly: false,
    thinkMs: random.pick([100, 250, 600]),
    rightsMs: 0,
    fleetSessions: 0,
    vandalMs: random.fork(VANDAL_SALT).pick([0, 0, 0, 500, 2_000]),
    sessionTtlMs: random.pick([1_500, 3_000, 6_000]),
    faults,
    workloads: workloads.length === 0 ? ["registers"] : [...workloads, ...rare],
    calms: drawCalms(random, SAFETY_MS),
    historyKeptMs: random.pick([0, 1_000, 5_000]),
    spaceBytesMax: random.pick([0, 50_000, 2_147_483_648]),
  };
  const testsRights = random.fork(RIGHTS_SALT).chance(RIGHTS_SHARE);
  const testsLargeValues = random.fork(LARGE_SALT).chance(LARGE_SHARE);
  const testsEtcd = random.fork(ETCD_SALT).chance(ETCD_SHARE);
  const containers = random.fork(CONTAINERS_SALT);
  const testsContainers = containers.chance(CONTAINERS_SHARE);
  const ordinary = random.fork(EXPIRY_SALT).chance(EXPIRY_SHARE) ? "expiry" : drawn.theme;
  const mostly = random.fork(OUTAGES_SALT).chance(OUTAGES_SHARE) ? "outages" : ordinary;
  const base = testsContainers ? "containers" : containers.chance(CLONES_SHARE) ? "clones" : mostly;
  const common = narrow.chance(NARROW_THEME_SHARE) ? "narrowLinks" : base;
  const usual = testsLargeValues ? "largeValues" : testsEtcd ? "etcd" : common;
  const theme = overrides.theme ?? (testsRights ? "rights" : usual);
  const concentrated = { ...drawn, theme, ...concentrate(theme, random) };
  const versions = overrides.versions ?? concentrated.versions;
  const { workloads: chosen } = concentrated;
  // Tampering with queue entries requires a lock or election workload.
  const vandalMs = chosen.includes("locks") || chosen.includes("elections") ? concentrated.vandalMs : 0;
  return { ...concentrated, vandalMs, ...mixed(concentrated, versions), ...overrides, seed };
}
