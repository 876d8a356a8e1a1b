import { median } from "../statistics.ts";
import type { Figures } from "../storage/figures.ts";
import type { SystemName } from "../systems/system.ts";
import { type TrialName, trials } from "../trials/trials.ts";
import { type CaseName, cases } from "./cases.ts";
import type { Run } from "./measure.ts";
import { type Outcome, valuesOf } from "./outcome.ts";
import { ratiosOf } from "./ratios.ts";
import { peakBytesOf, type Results } from "./results.ts";

/** A performance target: an upper or lower bound on a measurement. */
export interface Target {
  /** The case or trial that measures it. */
  readonly by: CaseName | TrialName;
  readonly title: string;
  readonly bound: "at least" | "at most";
  readonly limit: number;
  /** The limit as text: a multiple of another system's result, or a value with a unit. */
  readonly says: string;
  /** Extracts the measured value from the results. Returns undefined if it was not measured. */
  readonly measured: (results: Results) => number | undefined;
}

const titles: Readonly<Record<SystemName, string>> = {
  quorate: "Quorate",
  etcd: "etcd",
  zookeeper: "ZooKeeper",
};
const measures = {
  throughput: ({ perSecond }: Run) => perSecond,
  "p99 latency": ({ p99Ms }: Run) => p99Ms,
  "processor time of the servers": ({ serversMicros }: Run) => serversMicros,
};

/** Defines a target for the median ratio of Quorate's result to another system's over all rounds. */
function beside(
  [name, size]: readonly [CaseName, number],
  measure: keyof typeof measures,
  bound: Target["bound"],
  limit: number,
  peer: Exclude<SystemName, "quorate"> = "etcd",
): Target {
  const outcome = (results: Results, system: SystemName): Outcome<Run> | undefined =>
    results.rows.find((row) => row.case === name && row.size === size)?.outcomes[
      results.systems.findIndex((each) => each.name === system)
    ];
  return {
    by: name,
    title: `${cases[name].title}; ${size.toLocaleString("en")} ${cases[name].unit}: ${measure}`,
    bound,
    limit,
    says: `${limit} × ${titles[peer]}`,
    measured: (results) => {
      const [own, other] = [outcome(results, "quorate"), outcome(results, peer)];
      const ratios = ratiosOf(own, other, measures[measure]);
      return ratios.length === 0 ? undefined : median(ratios);
    },
  };
}

/** Defines a target for the median of one of Quorate's results in a trial. */
function found(trial: TrialName, figure: string, limit: number, bound: Target["bound"] = "at most"): Target {
  const figures: Readonly<Record<string, string>> = trials[trial].figures;
  return {
    by: trial,
    title: `${trials[trial].title}: ${figures[figure]}`,
    bound,
    limit,
    says: limit.toLocaleString("en"),
    measured: (results) => {
      const row = results.trials.find((each) => each.trial === trial);
      const values = valuesOf(row?.outcomes[0], figure);
      return values.length === 0 ? undefined : median(values);
    },
  };
}

/** Defines the largest ratio of a trial's result to that of a release, which `--baseline` must provide. */
function belowRelease(trial: TrialName, figure: string, limit: number, release: string): Target {
  const own = found(trial, figure, limit);
  return {
    ...own,
    says: `${limit} × Quorate ${release}`,
    measured: (results) => {
      const outcomes = results.trials.find((each) => each.trial === trial)?.outcomes;
      const others = valuesOf(
        outcomes?.[results.systems.findIndex(({ version }) => version === release)],
        figure,
      );
      const value = own.measured(results);
      return value === undefined || others.length === 0 ? undefined : value / median(others);
    },
  };
}

const peakMemory: Target = {
  // The last case: the target applies to the whole comparison.
  by: "lease-grant",
  title: "peak memory of the servers",
  bound: "at most",
  limit: 1.5,
  says: "1.5 × etcd",
  measured: (results) => {
    const etcdBytes = peakBytesOf(
      results,
      results.systems.findIndex(({ name }) => name === "etcd"),
    );
    return etcdBytes === 0 ? undefined : peakBytesOf(results, 0) / etcdBytes;
  },
};

const resumption: Target = {
  by: "resumed-watches",
  title: `${trials["resumed-watches"].title}: CPU time as a share of 3 × etcd's, or of 5 s if that is more`,
  bound: "at most",
  limit: 1,
  says: "1",
  measured: ({ trials: rows, systems }) => {
    const outcomes = rows.find(({ trial }) => trial === "resumed-watches")?.outcomes;
    const own = valuesOf(outcomes?.[0], "cpuSeconds");
    const etcd = valuesOf(outcomes?.[systems.findIndex(({ name }) => name === "etcd")], "cpuSeconds");
    return own.length === 0 ? undefined : median(own) / Math.max(5, etcd.length === 0 ? 0 : 3 * median(etcd));
  },
};

/**
 * Quorate's performance targets. They assume that all systems are measured on the same machine in the same
 * run.
 */
export const targets: readonly Target[] = [
  beside(["put", 1_000], "throughput", "at least", 2.2),
  beside(["put", 1_000], "throughput", "at least", 2, "zookeeper"),
  beside(["put", 1_000], "p99 latency", "at most", 0.9),
  beside(["put", 100], "throughput", "at least", 2.5),
  beside(["put", 100], "p99 latency", "at most", 0.8),
  beside(["put", 1], "throughput", "at least", 1),
  beside(["put", 1], "p99 latency", "at most", 1.25),
  beside(["get", 1], "throughput", "at least", 1.15),
  beside(["get", 200], "throughput", "at least", 4),
  beside(["put", 1_000], "processor time of the servers", "at most", 0.45),
  beside(["list", 10], "throughput", "at least", 3),
  beside(["list-uncached", 10], "throughput", "at least", 1.3),
  beside(["txn", 100], "throughput", "at least", 1.3),
  beside(["put-fleet", 1_000], "throughput", "at least", 1.6),
  beside(["fan-out", 1_000], "p99 latency", "at most", 1),
  beside(["lease-grant", 100], "throughput", "at least", 1),
  beside(["lock-free", 1], "throughput", "at least", 1),
  beside(["lock-free", 1], "p99 latency", "at most", 1.25),
  beside(["lock-keys", 100], "throughput", "at least", 2),
  beside(["lock", 200], "throughput", "at least", 1.6),
  beside(["lock", 200], "throughput", "at least", 1, "zookeeper"),
  peakMemory,
  found("failover-kill", "gapMs", 300),
  found("failover-stop", "gapMs", 50),
  found("failover-freeze", "gapMs", 1_500),
  found("failover-partition", "gapMs", 1_500),
  found("client-wait", "cutMs", 2_000),
  found("sessions", "bytesEach", 50_000),
  found("sessions", "servedMs", 7_000),
  found("sessions", "lost", 0),
  belowRelease("idle-clients", "aloneCores", 0.6, "0.4.0"),
  belowRelease("idle-clients", "watchedCores", 0.7, "0.4.0"),
  belowRelease("idle-clients", "nodeCores", 0.6, "0.3.0"),
  belowRelease("idle-clients", "clientCores", 0.5, "0.3.0"),
  found("connections", "acceptedMs", 1_000),
  found("fleet-kill", "lost", 0),
  found("fleet-freeze", "lost", 0),
  found("overload", "lost", 0),
  found("overload-unlimited", "lost", 0),
  found("overload-unlimited", "share", 0.6, "at least"),
  found("growth", "ratio", 0.9, "at least"),
  found("growth", "bytesPerKey", 500),
  found("growth", "restartMs", 3_000),
  found("large-values", "leaderMissed", 0),
  resumption,
];

/**
 * Targets for `bench storage` at its default size, each as the maximum ratio of Quorate's result to etcd's.
 */
export const storageTargets: Readonly<Figures> = {
  slowPutMs: 0.8,
  slowGetMs: 0.2,
  slowKeepAliveMs: 1,
  stallGapMs: 0.4,
  peakMiB: 0.8,
  startedMiB: 1.1,
  restartSeconds: 1,
  backupCpuSeconds: 1.5,
  restoreCpuSeconds: 2,
};
