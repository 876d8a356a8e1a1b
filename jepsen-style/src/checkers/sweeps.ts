import type { Machine } from "../models/model.ts";
import type { Span } from "./event-list.ts";
import { type Schedule, scheduleOf } from "./schedule.ts";
import type { LongestPrefix, SearchStatus } from "./search.ts";
import { SLOTS_MAX, Sweep } from "./sweep.ts";

/**
 * The most memory for one sweep, in 32-bit words (64 MiB). A sweep that needs more is abandoned: the model
 * has too many states, or too many operations run at once.
 */
const SWEEP_WORDS_MAX = 2 ** 24;

/**
 * A sweep that merges may use this many times the memory of the one before it, and at least the given number
 * of words. Merging can produce states without end, such as the sums of a counter.
 */
const MERGING = { growthMax: 16, wordsMin: 2 ** 15 } as const;

/** The factor by which each pair of sweeps is wider than the pair before. */
const WIDENING = 4;

/** An explanation may take as much work as the verdict, and at least this much: a fraction of a second. */
const EXPLANATION_WORK_MIN = 2 ** 22;

/**
 * Decides a partition by sweeps of growing width. A sweep that drops orders can prove it legal, and one that
 * merges them can prove it illegal, so the two kinds alternate. A wide enough sweep does neither, and is
 * exact. A sweep is one pass through the history that tracks the possible orders of its operations. Its
 * width is how many orders it keeps among those that differ only in operations with an unknown outcome.
 */
export class Sweeps {
  /** `abandoned` means that sweeps cannot decide the partition. */
  status: SearchStatus | "abandoned";
  readonly #machine: Machine;
  readonly #schedule: Schedule;
  #sweep: Sweep;
  #earlierWork = 0;
  #wordsMax = SWEEP_WORDS_MAX;
  /** The most memory that the current sweep has used. */
  #wordsPeak = 0;
  /** The failed sweep that got furthest with real orders. */
  #furthest: Sweep | undefined;

  constructor(machine: Machine, spans: readonly Span[]) {
    this.#machine = machine;
    this.#schedule = scheduleOf(spans);
    this.#sweep = new Sweep(machine, this.#schedule, { width: 1, overflow: "drop" });
    this.status = this.#schedule.slots > SLOTS_MAX ? "abandoned" : "open";
  }

  /** The work of all sweeps so far. */
  get work(): number {
    return this.#earlierWork + this.#sweep.work;
  }

  /** An estimate of the memory in use, in 32-bit words, without the model's states. */
  get memoryWords(): number {
    return this.status === "abandoned" ? 0 : this.#sweep.memoryWords + (this.#furthest?.memoryWords ?? 0);
  }

  /** The number of completions that a real order is known to explain. */
  get explained(): number {
    const { precision, completions } = this.#sweep;
    return Math.max(this.#furthest?.completions ?? 0, precision.overflow === "drop" ? completions : 0);
  }

  /** For an illegal partition: an order that reaches the operation that no order explains. */
  get longest(): LongestPrefix {
    const { completions, longest, precision } = this.#sweep;
    if (this.#furthest?.completions === completions) return this.#furthest.longest;
    if (new Set(longest.order).size === longest.order.length) return longest;
    // A merged order used an operation twice, so real orders may end earlier. Wider sweeps can tell where.
    let workLeft = Math.max(EXPLANATION_WORK_MIN, this.work);
    for (let width = precision.width * WIDENING; ; width *= WIDENING) {
      const sweep = new Sweep(this.#machine, this.#schedule, { width, overflow: "drop" });
      while (sweep.status === "open" && sweep.work < workLeft && sweep.memoryWords <= SWEEP_WORDS_MAX)
        sweep.step();
      if (sweep.status === "open") return longest;
      if (sweep.isExact || sweep.completions === completions) return sweep.longest;
      workLeft -= sweep.work;
    }
  }

  /** Continues until the total work reaches `workMax`. */
  advanceTo(workMax: number): void {
    while (this.status === "open" && this.work < workMax) {
      const sweep = this.#sweep;
      sweep.step();
      this.#wordsPeak = Math.max(this.#wordsPeak, sweep.memoryWords);
      if (sweep.status !== "open" || this.#wordsPeak > this.#wordsMax) this.#conclude(sweep);
    }
  }

  #conclude(sweep: Sweep): void {
    const { status, isExact, precision } = sweep;
    const drops = precision.overflow === "drop";
    if (status === "passed" && (drops || isExact)) this.status = "linearizable";
    else if (status === "failed" && (!drops || isExact)) this.status = "illegal";
    else if (status === "open" && drops) this.status = "abandoned";
    if (this.status !== "open") return;
    if (drops && sweep.completions >= (this.#furthest?.completions ?? 0)) this.#furthest = sweep;
    this.#earlierWork += sweep.work;
    const mergingMax = Math.max(MERGING.wordsMin, MERGING.growthMax * this.#wordsPeak);
    this.#wordsMax = drops ? Math.min(mergingMax, SWEEP_WORDS_MAX) : SWEEP_WORDS_MAX;
    this.#wordsPeak = 0;
    this.#sweep = new Sweep(
      this.#machine,
      this.#schedule,
      drops
        ? { width: precision.width, overflow: "merge" }
        : { width: precision.width * WIDENING, overflow: "drop" },
    );
  }
}
