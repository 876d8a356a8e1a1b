import { peakBytes, processorSeconds, resetPeak } from "../../bench/systems/usage.ts";

/** A process that exits loses at most this much of its CPU time. */
const SAMPLE_MS = 200;

/** Measures CPU time and peak memory, from its creation on, of processes that may be restarted. */
export class UsageMeter implements Disposable {
  cpuSeconds = 0;
  peakMiB = 0;
  readonly #pids: () => number[];
  readonly #lastSeconds: Map<number, number>;
  readonly #timer: NodeJS.Timeout;

  constructor(processes: readonly { readonly pid: number | undefined }[]) {
    this.#pids = () => processes.flatMap(({ pid }) => pid ?? []);
    resetPeak(this.#pids());
    this.#lastSeconds = new Map(this.#pids().map((pid) => [pid, processorSeconds([pid])]));
    this.#timer = setInterval(() => this.#sample(), SAMPLE_MS);
  }

  #sample(): void {
    let bytes = 0;
    for (const pid of this.#pids()) {
      try {
        const seconds = processorSeconds([pid]);
        this.cpuSeconds += seconds - (this.#lastSeconds.get(pid) ?? 0);
        this.#lastSeconds.set(pid, seconds);
        // A zombie has no memory figures.
        bytes += peakBytes([pid]) || 0;
      } catch (error) {
        if (!/ENOENT|ESRCH/.test(String(error))) throw error;
      }
    }
    this.peakMiB = Math.max(this.peakMiB, bytes / 2 ** 20);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
  }
}
