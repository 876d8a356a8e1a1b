import type { Unsupported } from "../drivers/driver.ts";
import { isSteady } from "../statistics.ts";
import { type Case, type CaseName, cases } from "./cases.ts";
import type { Contender } from "./contender.ts";
import { LoadGenerator, type Run } from "./measure.ts";
import type { Options } from "./options.ts";
import { type Outcome, outcomeOf } from "./outcome.ts";
import type { Row } from "./results.ts";

/** Number of warm-up operations. More are added at higher concurrency, where operations are batched. */
const WARM_UP = 10_000;
const WARM_UP_EACH = 100;
/** Time limit for the warm-up, in case a system is very slow. */
const WARM_UP_MS_MAX = 20_000;
const WARM_UP_SLICE_MS = { cold: 500, warm: 100 };
const COLD = { rounds: 3, count: 500 };

const unsupported: Unsupported = { unmeasured: "no equivalent in this system or its load generator" };

/**
 * Runs the same load on each system in alternating time slices, so that machine slowdowns affect all systems
 * equally.
 */
export async function compareLoads(
  contenders: readonly Contender[],
  name: CaseName,
  size: number,
  { rounds, measuredMs }: Pick<Options, "rounds" | "measuredMs">,
  dir: string,
): Promise<Row> {
  const { revisions, warmUp = WARM_UP + WARM_UP_EACH * size, pauseMs = 0, isCold }: Case = cases[name];
  const entrants = contenders.map((contender) => new Entrant(contender, name, size, dir));
  if (isCold) {
    for (let round = 0; round < Math.min(rounds, COLD.rounds); round++) {
      for (const entrant of entrants) {
        await entrant.measure((load) => load.run({ count: COLD.count, ms: WARM_UP_MS_MAX }, revisions));
        await entrant.reset();
      }
    }
  } else {
    await warmUpAll(entrants, warmUp, revisions);
    for (let round = 0; round < rounds; round++) {
      // Alternate the order, because a system's background work spills into the next measurement.
      for (const entrant of round % 2 === 0 ? entrants : entrants.toReversed()) {
        await entrant.measure((load) => load.run({ ms: measuredMs, pauseMs }, revisions));
      }
    }
    for (const entrant of entrants) await entrant.stopLoad();
  }
  return { case: name, size, outcomes: entrants.map(({ outcome }) => outcome) };
}

/**
 * Gives each system at least `count` operations, in alternating slices, and goes on until its rate is steady. A
 * system that is warm still gets short slices, because a process that was idle for a minute is slow again.
 */
async function warmUpAll(entrants: readonly Entrant[], count: number, revisions: number): Promise<void> {
  const all = entrants.map((entrant) => ({ entrant, done: 0, rates: [] as number[], isWarm: false }));
  for (let spentMs = 0; spentMs < WARM_UP_MS_MAX; spentMs += WARM_UP_SLICE_MS.cold) {
    let areAllWarm = true;
    for (const each of all) {
      await each.entrant.attempt(async (load) => {
        const ms = WARM_UP_SLICE_MS[each.isWarm ? "warm" : "cold"];
        const { acknowledged, perSecond } = await load.run({ ms }, revisions);
        each.done += acknowledged;
        each.rates.push(perSecond);
        each.isWarm ||= each.done >= count && isSteady(each.rates);
        areAllWarm &&= each.isWarm;
      });
    }
    if (areAllWarm) return;
  }
}

/** Runs one case on one system. After a failure, it skips the remaining rounds and reports the reason. */
class Entrant {
  readonly #contender: Contender;
  readonly #client: string | undefined;
  readonly #start: (() => Promise<LoadGenerator>) | undefined;
  readonly #runs: Run[] = [];
  #load: LoadGenerator | undefined;
  #failure: string | undefined;

  constructor(contender: Contender, name: CaseName, size: number, dir: string) {
    const way = contender.ways[name];
    this.#contender = contender;
    this.#client = way?.client;
    this.#start =
      way && (async () => LoadGenerator.start(await contender.system(name !== "put-cold"), way, size, dir));
  }

  get outcome(): Outcome<Run> {
    return this.#client === undefined ? unsupported : outcomeOf(this.#client, this.#runs, this.#failure);
  }

  measure(slice: (load: LoadGenerator) => Promise<Run>): Promise<void> {
    return this.attempt(async (load) => this.#runs.push(await slice(load)));
  }

  async attempt(work: (load: LoadGenerator) => Promise<unknown>): Promise<void> {
    if (this.#start === undefined || this.#failure !== undefined) return;
    try {
      this.#load ??= await this.#start();
      await work(this.#load);
    } catch (error) {
      process.stderr.write(`${error}\n`);
      this.#failure = String(error);
      // Leftovers of the failed run must not affect the next case.
      await this.reset();
    }
  }

  async stopLoad(): Promise<void> {
    await this.#load?.[Symbol.asyncDispose]();
    this.#load = undefined;
  }

  /** Stops the load and discards the cluster. */
  async reset(): Promise<void> {
    await this.stopLoad();
    await this.#contender[Symbol.asyncDispose]();
  }
}
