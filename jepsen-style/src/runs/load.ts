import { setMaxListeners } from "node:events";
import { appendFileSync, writeFileSync } from "node:fs";
import type { Api, ApiChoice } from "../apis/api.ts";
import { openLocalClient } from "../clients/client.ts";
import type { Subject } from "../cluster/subject.ts";
import type { NemesisEvent } from "../nemeses/schedule.ts";
import { pauseFor } from "../processes/pause-for.ts";
import { type Random, seededRandom } from "../random/seeded-random.ts";
import { OVERTIME_MAX, PROGRESS_INTERVAL_MS, RETRY_PAUSE_MS } from "./bounds.ts";
import type { Recording } from "./recording.ts";
import type { ClientWait } from "./wait-meter.ts";
import { Worker } from "./worker.ts";

/** Milliseconds for which a pinned client stays at a node at least: several leases and timeouts. */
const STAY_MS_MIN = 10_000;

/** How much load a run puts on a cluster, and for how long. */
export interface LoadOptions {
  /** Seconds of load and faults. */
  readonly timeLimitS: number;
  /** Operations per second, of all workloads together. */
  readonly rate: number;
  /** The total number of clients across all workloads. */
  readonly concurrency: number;
  /** The APIs that clients use; default native. */
  readonly api?: ApiChoice;
  /** Whether some calls time out early or are cancelled; default yes. */
  readonly interrupts?: boolean;
  /** Whether clients run in separate processes, so that they can be attacked; default no. */
  readonly clientProcesses?: boolean;
}

/** The context of a run during its load phase. */
export interface Experiment {
  readonly random: Random;
  readonly recordings: readonly [Recording, ...Recording[]];
  /** The number of faults injected by each nemesis, updated during the run. */
  readonly faults: Record<string, number>;
  readonly keys: readonly string[];
  /** The path of the nemesis log. Its timestamps use the same origin as the first workload's history. */
  readonly nemesisLog: string;
  /** Injects faults until the signal is aborted. */
  readonly injectFaults: (
    random: Random,
    log: (event: NemesisEvent) => void,
    signal: AbortSignal,
  ) => Promise<void>;
  /** Whether the run has had enough activity for a conclusive verdict. */
  readonly hasEnoughActivity: () => boolean;
  readonly report: (line: string) => void;
  readonly signal: AbortSignal;
}

/**
 * Returns a worker's endpoints. Every second worker is pinned to one node; the rest get all nodes in rotated
 * order. The starting node varies both within a workload and between workloads. A pinned worker
 * advances by `moves` nodes.
 */
function endpointsOf(
  worker: number,
  workloads: number,
  endpoints: readonly string[],
  moves: number,
): string[] {
  const pair = worker >>> 1;
  const start =
    (Math.floor(pair / workloads) + (pair % workloads) + (worker % 2 === 0 ? moves : 0)) % endpoints.length;
  const rotated = [...endpoints.slice(start), ...endpoints.slice(0, start)];
  return worker % 2 === 0 ? rotated.slice(0, 1) : rotated;
}

/**
 * Returns the API that a worker uses. In a mixed run, each pair of workers uses both APIs, and successive
 * pairs alternate which API's client is pinned to one node.
 */
function apiOf(worker: number, workloads: number, choice: ApiChoice): Api {
  if (choice !== "mixed") return choice;
  return (Math.floor((worker >>> 1) / workloads) + worker) % 2 === 0 ? "native" : "etcd";
}

/**
 * Runs the clients and nemeses until the time limit. If there was too little activity by then, the run is
 * extended for a limited time. Resolves with each client's longest wait.
 */
export async function runLoadAndFaults(
  {
    timeLimitS,
    rate,
    concurrency,
    api: choice = "native",
    interrupts = true,
    clientProcesses = false,
  }: LoadOptions,
  subject: Subject,
  {
    random,
    recordings,
    faults,
    keys,
    nemesisLog,
    injectFaults,
    hasEnoughActivity,
    report,
    signal,
  }: Experiment,
): Promise<ClientWait[]> {
  const ending = new AbortController();
  const end = (): void => ending.abort();
  const startedAt = performance.now();
  const look = (): void => {
    if (hasEnoughActivity() || performance.now() - startedAt > OVERTIME_MAX * timeLimitS * 1_000) end();
    else timer = setTimeout(look, RETRY_PAUSE_MS);
  };
  let timer = setTimeout(look, timeLimitS * 1_000);
  signal.addEventListener("abort", end, { once: true });
  const over = ending.signal;
  // Every worker and nemesis listens to it, which would exceed the default limit and cause a leak warning.
  setMaxListeners(0, over);
  writeFileSync(nemesisLog, "");
  const [{ history: clock }] = recordings;
  const log = (event: NemesisEvent): void => {
    if (event.action === "strike") faults[event.nemesis] = (faults[event.nemesis] ?? 0) + 1;
    appendFileSync(nemesisLog, `${JSON.stringify({ time: clock.elapsedNs, ...event })}\n`);
  };
  // Generate the seeds up front, so that worker timing cannot affect the nemesis's choices.
  const nemesisRandom = seededRandom(random.below(2 ** 32));
  const workers = Array.from({ length: concurrency }, (_, worker) => {
    // Workers share a workload in pairs, so that each workload has both pinned and other clients.
    const recording = recordings[(worker >>> 1) % recordings.length] ?? recordings[0];
    const api = apiOf(worker, recordings.length, choice);
    const beside = subject.names[worker % subject.names.length];
    const endpoints = subject.names.map((name) => subject.endpointOf(name, api, beside));
    // With too few clients to pin one to each node, they visit the nodes in turn.
    // A user's code keeps its client.
    const visits =
      concurrency < 2 * recordings.length * endpoints.length && recording.workload.module === undefined;
    const stayMs = visits
      ? Math.max(STAY_MS_MIN, (timeLimitS * 1_000) / endpoints.length)
      : Number.POSITIVE_INFINITY;
    const moves = (): number => Math.floor((performance.now() - startedAt) / stayMs);
    return new Worker({
      worker,
      api,
      interrupts,
      concurrency,
      rate: rate / concurrency,
      recording,
      keys,
      endpoints: () => endpointsOf(worker, recordings.length, endpoints, moves()),
      credentials: (recording.workload.asAdministrator && subject.administrator) || subject.credentials,
      open: clientProcesses
        ? (workload, options) => subject.clientProcesses.open(worker, workload, options)
        : openLocalClient,
      random: seededRandom(random.below(2 ** 32)),
    });
  });
  const progress = async (): Promise<void> => {
    for (;;) {
      await pauseFor(PROGRESS_INTERVAL_MS, over);
      if (over.aborted) return;
      const counts = (["ok", "fail", "info"] as const).map(
        (type) => `${recordings.reduce((sum, { tally }) => sum + tally.total(type), 0)} ${type}`,
      );
      const struck = Object.entries(faults).flatMap(([name, count]) => (count > 0 ? `${count} ${name}` : []));
      const elapsedS = Math.round((performance.now() - startedAt) / 1_000);
      report(`${elapsedS} of ${timeLimitS} s: ${counts.join(", ")}; faults: ${struck.join(", ") || "none"}`);
    }
  };
  const parts = [
    injectFaults(nemesisRandom, log, over),
    progress(),
    ...workers.map((worker) => worker.run(over)),
  ];
  try {
    await Promise.all(parts);
  } finally {
    // Stop all workers and nemeses, also when one of them has failed.
    end();
    clearTimeout(timer);
    signal.removeEventListener("abort", end);
    await Promise.allSettled(parts);
    try {
      await Promise.all(workers.map((worker) => worker.close()));
    } finally {
      await subject.clientProcesses.end();
    }
  }
  return workers.map(({ wait }) => wait);
}
