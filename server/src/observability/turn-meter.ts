import { closeSync, openSync, readSync } from "node:fs";
import { PerformanceObserver, performance } from "node:perf_hooks";
import type { Logger } from "pino";
import { type TurnTask, takeLargestShare } from "../node/turn-shares.ts";
import { observabilityBounds } from "./bounds.ts";

/** Minimum milliseconds of work between two samples. An iteration may be overestimated by up to this much. */
const SAMPLE_MS = 10;
/** Idle time delays a sample by at most this many milliseconds, so that a long iteration is reported soon. */
const IDLE_MS_MAX = 250;
/** Garbage collections are reported late, so an iteration is evaluated this many samples after its end. */
const SAMPLES_LATE = 2;

/** The task that dominated an iteration. `collector` is garbage collection, which is counted separately. */
export type TurnCause = TurnTask | "other" | "collector";

interface TurnSample {
  readonly fromMs: number;
  readonly toMs: number;
  /** The time that the event loop spent idle, in milliseconds. */
  readonly idleMs: number;
  readonly cpuMs: number;
  readonly cause: TurnCause;
}

/**
 * Measures event-loop iterations in CPU time, so that other load on the machine does not count. It samples at
 * the end of the first iteration after {@link SAMPLE_MS} of work, so the CPU time between two samples belongs
 * to that iteration, except for up to {@link SAMPLE_MS}. Idle time does not count, because a sample costs
 * about as much as an idle node's tick.
 */
export class TurnMeter {
  readonly #logger: Pick<Logger, "debug" | "warn">;
  #last: { readonly nowMs: number; readonly cpuMs: number; readonly idleMs: number } | undefined;
  #unjudged: TurnSample[] = [];
  #pauses: { readonly startMs: number; readonly ms: number }[] = [];
  #windowEndsMs = 0;
  #recent = new Map<TurnCause, number>();
  #older = new Map<TurnCause, number>();

  constructor(logger: Pick<Logger, "debug" | "warn">) {
    this.#logger = logger;
  }

  /** Measures this process from now on, until the result is disposed of. */
  start(): Disposable {
    const cpuMs = threadClock();
    const collections = new PerformanceObserver((list) => {
      for (const { startTime, duration } of list.getEntries()) this.collected(startTime, duration);
    });
    collections.observe({ entryTypes: ["gc"] });
    let next: NodeJS.Immediate;
    // Unlike a timer, an unref'd immediate does not wake an idle process.
    const afterTurn = (): void => {
      const nowMs = performance.now();
      const idleMs = performance.nodeTiming.idleTime;
      const waitedMs = Math.min(idleMs - (this.#last?.idleMs ?? idleMs), IDLE_MS_MAX);
      if (nowMs - waitedMs >= (this.#last?.nowMs ?? 0) + SAMPLE_MS) this.sample(nowMs, cpuMs(), idleMs);
      next = setImmediate(afterTurn).unref();
    };
    afterTurn();
    return {
      [Symbol.dispose]: () => {
        clearImmediate(next);
        collections.disconnect();
      },
    };
  }

  /**
   * The longest event-loop iteration for each cause, in milliseconds, over a window of one to two times
   * `observabilityBounds.longestTurnKeptMs`.
   */
  get longest(): ReadonlyMap<TurnCause, number> {
    const all = new Map(this.#older);
    for (const [cause, ms] of this.#recent) all.set(cause, Math.max(ms, all.get(cause) ?? 0));
    return all;
  }

  /** Records a garbage collection pause of `ms` milliseconds. */
  collected(startMs: number, ms: number): void {
    this.#pauses.push({ startMs, ms });
  }

  /** Takes a sample from the current time, the thread's CPU time, and the event loop's idle time. */
  sample(nowMs: number, cpuMs: number, idleMs: number): void {
    const share = takeLargestShare();
    if (this.#last !== undefined) {
      const usedMs = cpuMs - this.#last.cpuMs;
      const cause = share !== undefined && share.ms >= usedMs / 2 ? share.task : "other";
      const waitedMs = idleMs - this.#last.idleMs;
      this.#unjudged.push({ fromMs: this.#last.nowMs, toMs: nowMs, idleMs: waitedMs, cpuMs: usedMs, cause });
    }
    this.#last = { nowMs, cpuMs, idleMs };
    if (nowMs >= this.#windowEndsMs) {
      this.#windowEndsMs = nowMs + observabilityBounds.longestTurnKeptMs;
      this.#older = this.#recent;
      this.#recent = new Map();
    }
    const ended = this.#unjudged.length > SAMPLES_LATE ? this.#unjudged.shift() : undefined;
    if (ended !== undefined) this.#judge(ended);
  }

  #judge({ fromMs, toMs, idleMs, cpuMs, cause }: TurnSample): void {
    let pausedMs = 0;
    for (const { startMs, ms } of this.#pauses) if (startMs >= fromMs && startMs < toMs) pausedMs += ms;
    if (this.#pauses.length > 0) this.#pauses = this.#pauses.filter(({ startMs }) => startMs >= toMs);
    // Pauses are measured in wall-clock time. Assume that the collector had the same CPU share as the rest of
    // the iteration.
    const collectorMs = cpuMs * Math.min(1, pausedMs / Math.max(1, toMs - fromMs - idleMs));
    if (cpuMs >= SAMPLE_MS) {
      const about = { cause, cpuMs: Math.round(cpuMs - collectorMs), collectorMs: Math.round(collectorMs) };
      this.#logger.debug(about, "a turn of the event loop");
    }
    this.#record("collector", collectorMs);
    this.#record(cause, cpuMs - collectorMs);
  }

  #record(cause: TurnCause, ms: number): void {
    if (ms <= (this.#recent.get(cause) ?? 0)) return;
    this.#recent.set(cause, ms);
    // Log only a new maximum, or an overloaded node would flood its log.
    if (ms > observabilityBounds.turnMsMax) {
      this.#logger.warn(
        { cause, cpuMs: Math.round(ms) },
        "an event-loop iteration was slow and delayed all other work",
      );
    }
  }
}

/** Reads the processor time of this thread, in milliseconds. */
function threadClock(): () => number {
  return (
    linuxThreadClock() ??
    (() => {
      const { user, system } = process.cpuUsage();
      return (user + system) / 1_000;
    })
  );
}

/** Linux reports per-thread CPU time, in nanoseconds. Elsewhere the whole process is measured. */
function linuxThreadClock(): (() => number) | undefined {
  let file: number;
  try {
    file = openSync("/proc/self/schedstat", "r");
  } catch {
    return undefined;
  }
  const text = Buffer.alloc(64);
  const read = (): number =>
    Number.parseInt(text.toString("latin1", 0, readSync(file, text, 0, text.length, 0)), 10) / 1e6;
  if (read() > 0) return read;
  closeSync(file);
  return undefined;
}
