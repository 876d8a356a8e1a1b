import type { Quorate } from "@quorate/sdk";
import { LocalCluster } from "../../cluster/local-cluster.js";
import { waitForReadiness } from "../../cluster/readiness.js";
import { SERVER } from "../../cluster/server-run.js";
import { sleep } from "../../eventually.js";
import { inDigits, latenciesOf } from "../statistics.js";

const CLIENTS = 6;
const VALUE = new Uint8Array(256).fill(0x76);
/** Number of keys that the puts cycle through. */
const KEYS = 10_000;
/** Pause before the first restart (for JIT warm-up) and after the last one. */
const CALM_MS = 5_000;

/** Issues puts at a fixed rate without waiting for earlier ones, to model many independent clients. */
class SteadyRate {
  readonly #clients: readonly Quorate[];
  readonly #perSecond: number;
  readonly micros: number[] = [];
  readonly failures: unknown[] = [];
  longestGapMs = 0;
  #lastMs = performance.now();

  constructor(clients: readonly Quorate[], perSecond: number) {
    this.#clients = clients;
    this.#perSecond = perSecond;
  }

  /** Runs until the signal is aborted. Resolves when every put has ended. */
  async run(stop: AbortSignal): Promise<void> {
    const beganMs = performance.now();
    const running = new Set<Promise<void>>();
    this.#lastMs = beganMs;
    for (let begun = 0; !stop.aborted; await sleep(1)) {
      const due = ((performance.now() - beganMs) * this.#perSecond) / 1_000;
      for (; begun < due; begun++) {
        const put = this.#put(begun, beganMs + (begun * 1_000) / this.#perSecond);
        running.add(put);
        void put.then(() => running.delete(put));
      }
    }
    await Promise.all(running);
  }

  /** Measures latency from the put's scheduled time, so that client stalls are included. */
  async #put(at: number, dueMs: number): Promise<void> {
    try {
      await this.#clients[at % this.#clients.length]?.put(`/bench/rolling/${at % KEYS}`, VALUE);
      const nowMs = performance.now();
      this.micros.push((nowMs - dueMs) * 1_000);
      this.longestGapMs = Math.max(this.longestGapMs, nowMs - this.#lastMs);
      this.#lastMs = nowMs;
    } catch (error) {
      this.failures.push(error);
    }
  }
}

/** Performs a rolling restart of three nodes, leader last, as described in docs/operations.md. */
export async function rolling(perSecond: number, from: string): Promise<string> {
  await using cluster = await LocalCluster.start({ program: from, defaultTimeouts: true });
  const clients = await Promise.all(Array.from({ length: CLIENTS }, () => cluster.connect()));
  const puts = new SteadyRate(clients, perSecond);
  const stop = new AbortController();
  const running = puts.run(stop.signal);
  cluster.program = SERVER;
  try {
    await sleep(CALM_MS);
    const leader = await cluster.waitForLeader();
    for (const index of [(leader + 1) % 3, (leader + 2) % 3, leader]) {
      await cluster.shutDown(index);
      cluster.launch(index);
      await waitForReadiness(cluster, index);
    }
    await sleep(CALM_MS);
  } finally {
    stop.abort();
    await running;
  }
  await Promise.all(clients.map((client) => client.close()));
  const { p50Ms, p99Ms, p999Ms } = latenciesOf(puts.micros);
  const { micros, failures, longestGapMs } = puts;
  return [
    `${micros.length.toLocaleString("en")} puts at ${perSecond} a second, ${failures.length} failed${failures.length === 0 ? "" : `: ${failures[0]}`}`,
    `p50 ${inDigits(p50Ms)} ms, p99 ${inDigits(p99Ms)} ms, p99.9 ${inDigits(p999Ms)} ms`,
    `longest time without an answered put: ${inDigits(longestGapMs)} ms`,
  ].join("\n");
}
