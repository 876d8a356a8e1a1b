import { judgedCounter, outageKinds } from "../faults/outage-log.ts";
import { pairCounter } from "../invariants/clients.ts";
import { paths } from "../network/paths.ts";
import { activities } from "../workload/probe-plan.ts";
import { faultKinds } from "./fault-kinds.ts";
import type { Summary } from "./summary.ts";

/** Minimum average activity per seed. A batch of seeds with less activity is inconclusive. */
const floorsPerSeed: Readonly<Record<string, number>> = {
  operations: 50,
  elections: 2,
  faults: 20,
  snapshots: 0.7,
  expiries: 3,
  // The mean over 500 seeds is about 2.2, but a few seeds account for most changes, so the mean of 50 varies
  // widely.
  membershipChanges: 1,
};

/** Maximum fraction of paths for which the linearizability search may give up without a verdict. */
const UNDECIDED_PART_MAX = 0.005;

/** Minimum number of seeds for meaningful averages; with fewer, nothing is checked. */
export const SEEDS_MIN = 50;

/** Lists the kinds of outage that the recovery check never judged when they hit the leader, if they can. */
export function unjudgedOutages(summary: Summary): string[] {
  return outageKinds
    .map((kind) => judgedCounter(kind, kind !== "laggingFollower"))
    .filter((counter) => summary.count(counter) === 0)
    .map((counter) => `no ${counter} in ${summary.runs} seeds`);
}

/** The counters of all pairs of a path and an activity. */
const pairCounters = paths.flatMap((path) => activities.map((each) => pairCounter(path, each)));

/** Lists the pairs of a path and an activity that no outage has judged. */
export function unjudgedPairs(summary: Summary): string[] {
  return pairCounters
    .filter((counter) => summary.count(counter) === 0)
    .map((counter) => `no ${counter} in ${summary.runs} seeds`);
}

/** Lists the coverage floors that the runs missed, including too many undecided paths. */
export function missedFloors(summary: Summary): string[] {
  if (summary.runs < SEEDS_MIN) return [];
  const done: Readonly<Record<string, number>> = {
    operations: summary.count("operationsOk"),
    elections: summary.count("elections"),
    // Exclude lost, duplicated and delayed messages. They are counted per message, so they alone would
    // satisfy any minimum.
    faults: faultKinds.reduce((sum, kind) => sum + (summary.faults.get(kind) ?? 0), 0),
    snapshots: summary.count("snapshotsInstalled"),
    expiries: summary.count("leasesExpired"),
    membershipChanges: summary.membershipChanges,
  };
  const undecided = summary.count("pathsUndecided");
  const paths = summary.count("paths");
  const given =
    undecided <= paths * UNDECIDED_PART_MAX
      ? []
      : [
          `linearizability was left undecided on ${undecided} of ${paths} paths, at most ${UNDECIDED_PART_MAX * 100} % may be`,
        ];
  const lacking = Object.entries(floorsPerSeed).flatMap(([name, floor]) => {
    const average = (done[name] ?? 0) / summary.runs;
    return average >= floor
      ? []
      : [`only ${average.toFixed(2)} ${name} a seed, at least ${floor} are wanted`];
  });
  return [...given, ...lacking];
}
