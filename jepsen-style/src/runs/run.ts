import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { makeDirectory } from "#common/make-directory";
import { apisOf } from "../apis/api.ts";
import { checkFile } from "../checks/check-file.ts";
import { InputError } from "../checks/input-error.ts";
import type { CheckReport } from "../checks/report.ts";
import { admit } from "../cluster/admission.ts";
import { Cluster } from "../cluster/cluster.ts";
import { ContainerCluster } from "../cluster/container-cluster.ts";
import type { ContainerOptions } from "../cluster/container-factory.ts";
import { ExistingCluster } from "../cluster/existing-cluster.ts";
import type { Subject } from "../cluster/subject.ts";
import { clientFaults } from "../nemeses/clients.ts";
import { clock } from "../nemeses/clock.ts";
import { commandNemesis } from "../nemeses/command.ts";
import { CONTAINER_NEMESES } from "../nemeses/nemeses.ts";
import type { Nemesis } from "../nemeses/nemesis.ts";
import { powerLoss } from "../nemeses/power-loss.ts";
import { runNemeses } from "../nemeses/schedule.ts";
import { seededRandom } from "../random/seeded-random.ts";
import type { Workload } from "../workloads/workload.ts";
import { CHECK_TIMEOUT_MS, RECOVERY_TIMEOUT_MS, START_TIMEOUT_MS } from "./bounds.ts";
import { awaitConvergence, type Convergence } from "./convergence.ts";
import type { Tested } from "./coverage.ts";
import { finalReads } from "./final-reads.ts";
import { type Activity, judge, vacuities, type WorkloadEvidence } from "./judgement.ts";
import { type Experiment, type LoadOptions, runLoadAndFaults } from "./load.ts";
import { Recording } from "./recording.ts";
import { hadFaults, type RunResults } from "./results.ts";
import { writeReport } from "./run-report.ts";
import { prepareCleanUp, type RunningCluster } from "./running-cluster.ts";
import type { ClientWait } from "./wait-meter.ts";

/** A cluster that a run starts. */
export interface OwnCluster {
  readonly nodes: number;
  /** Whether to use mutual TLS, and tokens for clients. */
  readonly secure: boolean;
  /** The round trip between three zones, in milliseconds; by default there are no zones. */
  readonly zoneRoundTripMs?: number;
  /** The containers for its servers; by default they are processes on this machine. */
  readonly containers?: ContainerOptions;
}

/** Options of a run. */
export interface RunOptions extends LoadOptions {
  /** The workloads, which all run at the same time. */
  readonly workloads: readonly [Workload, ...Workload[]];
  /** The nemeses. With an existing cluster, they can target only clients. */
  readonly nemeses: readonly Nemesis[];
  /** The command that injects faults into an existing cluster; see `commandNemesis`. */
  readonly nemesisCommand?: string;
  /** The cluster under test: either one to start, or an existing one. */
  readonly cluster: OwnCluster | RunningCluster;
  /** The number of keys that each workload uses. */
  readonly keys: number;
  readonly seed: number;
  /** Directory of this run's files. */
  readonly directory: string;
  readonly unsafeTest?: string;
  /** Path of the server program, if the run starts the servers; by default the installed one. */
  readonly program?: string;
}

/**
 * Runs one test: starts a cluster, applies load and faults, heals it, performs final reads on every node, and
 * checks the histories. Writes a history and a report per workload, nemesis.jsonl, results.json and the logs
 * to the directory, and keeps the nodes' data, or its keys in an existing cluster, unless the verdict is
 * `ok`. Leaves no processes running.
 * Rejects if the signal is aborted (with its reason) or if the harness fails.
 */
export async function run(
  options: RunOptions,
  report: (line: string) => void,
  signal: AbortSignal,
): Promise<RunResults> {
  signal.throwIfAborted();
  const { directory, nemeses, workloads, seed, keys: keyCount, api = "native" } = options;
  makeDirectory(directory);
  const [first, ...others] = workloads;
  const recordings: Experiment["recordings"] = [
    new Recording(first, directory),
    ...others.map((workload) => new Recording(workload, directory)),
  ];
  const own = options.nemesisCommand === undefined ? [] : [commandNemesis(options.nemesisCommand)];
  const { subject, injectFaults } = await subjectOf(options, own, report, signal);
  const names = [...nemeses, ...own].map(({ name }) => name);
  const faults: Record<string, number> = Object.fromEntries(names.map((name) => [name, 0]));
  const running = "endpoints" in options.cluster ? options.cluster : undefined;
  // Models assume an empty store, so the keys in an existing cluster must be new.
  const keyPrefix = running === undefined ? "r" : `${running.runKeys.id}-`;
  const keys = Array.from({ length: keyCount }, (_, key) => `${keyPrefix}${key}`);
  const activity: Activity = {
    workloads: recordings.map(({ workload: { name, functions, weight }, tally, byApi }) => ({
      byApi: api === "mixed" ? byApi : undefined,
      name,
      functions,
      weight,
      tally,
    })),
    faults,
    nemeses: names,
    expected: options.rate * options.timeLimitS,
  };
  const doubts = (): string[] => recordings.flatMap(({ coverage }) => coverage.doubts);
  const problems: string[] = [];
  let waits: readonly ClientWait[] = [];
  let recoveryMs: number | null = null;
  let convergence: Convergence = { kind: "unsettled", reason: "the cluster did not recover" };
  let cleanUp: ((signal: AbortSignal) => Promise<void>) | undefined;
  try {
    if (!(await subject.waitUntilReady(START_TIMEOUT_MS, signal))) {
      const [reason = `the cluster was not ready within ${START_TIMEOUT_MS} ms`] = subject.problems;
      throw new Error(reason);
    }
    signal.throwIfAborted();
    report(`${subject.names.length} nodes ready, seed ${seed}`);
    cleanUp = running && prepareCleanUp(running, subject.credentials, report);
    const nemesisLog = join(directory, "nemesis.jsonl");
    const random = seededRandom(seed);
    const clientProcesses = nemeses.some(({ targetsClients }) => targetsClients);
    waits = await runLoadAndFaults({ ...options, clientProcesses }, subject, {
      random,
      recordings,
      faults,
      keys,
      nemesisLog,
      injectFaults,
      // Do not extend the run after a server problem, since its verdict cannot be `ok` anyway.
      hasEnoughActivity: () =>
        subject.problems.length > 0 || vacuities(activity).length + doubts().length === 0,
      report,
      signal,
    });
    signal.throwIfAborted();

    // The schedule has healed its faults; servers that exited by themselves are restarted here.
    subject.restart();
    const healedAt = performance.now();
    if (await subject.waitUntilReady(RECOVERY_TIMEOUT_MS, signal)) {
      recoveryMs = Math.round(performance.now() - healedAt);
      const healed = hadFaults(faults) ? `faults healed, cluster ready again after ${recoveryMs} ms; ` : "";
      report(`${healed}starting the final reads`);
      for (const recording of recordings) {
        const reads = apisOf(api).map((each) => finalReads(subject, each, recording, keys, signal));
        problems.push(...(await Promise.all(reads)).flat());
        // Stop early: if nodes are unresponsive, the final reads of the remaining workloads would time out
        // too.
        if (problems.length > 0) break;
      }
      // Others may write to a cluster that the run did not start, so its nodes may never settle.
      convergence =
        "endpoints" in options.cluster ? { kind: "unchecked" } : await awaitConvergence(subject, signal);
    } else {
      problems.push(
        `the healed cluster was not ready within ${RECOVERY_TIMEOUT_MS} ms, or a server was gone`,
      );
    }
    problems.push(...subject.problems);
    signal.throwIfAborted();
  } finally {
    await subject.close();
    await Promise.all(recordings.map(({ history }) => history.close()));
  }

  const evidence: WorkloadEvidence[] = [];
  const tested: Tested[] = [];
  for (const { workload, history, tally, byApi, coverage } of recordings) {
    signal.throwIfAborted();
    report(`checking ${workload.name}`);
    const check = await checkHistory(workload, history.path);
    tested.push(...coverage.tested(check.verdict));
    evidence.push({
      name: workload.name,
      check,
      tally,
      byApi: api === "mixed" ? byApi : undefined,
      functions: workload.functions,
      weight: workload.weight,
    });
  }
  const results: RunResults = {
    ...judge({ ...activity, workloads: evidence, convergence, problems: [...problems, ...doubts()] }),
    workloads: workloads.map(({ name }) => name),
    api,
    nemeses: names,
    nodes: subject.names.length,
    zoneRoundTripMs: "endpoints" in options.cluster ? 0 : (options.cluster.zoneRoundTripMs ?? 0),
    timeLimitS: options.timeLimitS,
    rate: options.rate,
    concurrency: options.concurrency,
    keys: keyCount,
    seed,
    unsafeTest: options.unsafeTest ?? null,
    faults,
    waits,
    recoveryMs,
    convergence,
    operations: Object.fromEntries(evidence.map(({ name, tally }) => [name, tally.byFunction()])),
    tested,
    checkMs: Math.max(...evidence.map(({ check }) => check.durationMs)),
    directory,
    runId: running?.runKeys.id ?? null,
  };
  for (const { name, check } of evidence) writeReport(results, name, check);
  // results.json is written last, so its existence implies that all other files are complete.
  writeFileSync(join(directory, "results.json"), `${JSON.stringify(results, null, 2)}\n`);
  // Delete the data of a successful run: it takes tens of megabytes per node, and a matrix starts hundreds of
  // nodes.
  if (results.verdict === "ok") rmSync(join(directory, "data"), { recursive: true, force: true });
  if (results.verdict === "ok") await cleanUp?.(signal);
  return results;
}

/** Checks a history. An unreadable history, such as an empty one, is inconclusive. */
async function checkHistory({ model }: Workload, file: string): Promise<CheckReport> {
  try {
    return await checkFile({ file, model }, { timeLimitMs: CHECK_TIMEOUT_MS });
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    const nothing = { operations: 0, indeterminate: 0, partitions: 0, durationMs: 0 };
    return { verdict: "unknown", explanation: `unknown: ${error.message}`, model: model.name, ...nothing };
  }
}

/** Sets up the cluster under test and its fault injection. */
async function subjectOf(
  options: RunOptions,
  own: readonly Nemesis<Subject>[],
  report: (line: string) => void,
  stop: AbortSignal,
): Promise<{ readonly subject: Subject; readonly injectFaults: Experiment["injectFaults"] }> {
  const wantedMs = Math.max(...options.workloads.map(({ calmMs = 0 }) => calmMs));
  // A short run must still have time for its faults.
  const calmMs = Math.min(wantedMs, (options.timeLimitS * 1_000) / 8);
  if ("endpoints" in options.cluster) {
    const reads = options.workloads.some(({ module }) => module === undefined);
    const credentials = await admit(options.cluster, { reads, timeoutMs: START_TIMEOUT_MS }, report, stop);
    const subject = await ExistingCluster.open(options.cluster.endpoints, credentials);
    const faults = [...own, ...clientFaults.filter((each) => options.nemeses.includes(each))];
    return {
      subject,
      injectFaults: (random, log, signal) => runNemeses(faults, subject, random, log, signal, calmMs),
    };
  }
  const { nodes, secure, containers, zoneRoundTripMs = 0 } = options.cluster;
  const common = {
    nodes,
    directory: options.directory,
    // Ports have their own source of randomness: they depend on the machine, but the schedule must not.
    random: seededRandom(Date.now()),
    ...(options.unsafeTest === undefined ? {} : { unsafeTest: options.unsafeTest }),
  };
  if (containers !== undefined) {
    const subject = await ContainerCluster.start({ ...common, containers });
    const faults = options.nemeses.flatMap(({ name }) =>
      CONTAINER_NEMESES.filter((each) => each.name === name),
    );
    return {
      subject,
      injectFaults: (random, log, signal) => runNemeses(faults, subject, random, log, signal, calmMs),
    };
  }
  const cluster = await Cluster.start({
    ...common,
    secure,
    zoneRoundTripMs,
    servesEtcd: apisOf(options.api ?? "native").includes("etcd"),
    ...(options.program === undefined ? {} : { program: options.program }),
    setsClocks: options.nemeses.includes(clock),
    losesPower: options.nemeses.includes(powerLoss),
  });
  return {
    subject: cluster,
    injectFaults: (random, log, signal) => runNemeses(options.nemeses, cluster, random, log, signal, calmMs),
  };
}
