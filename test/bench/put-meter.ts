import { measure, type Run } from "./comparison/measure.js";
import { throughSdk } from "./drivers/quorate.js";
import type { System } from "./systems/system.js";
import { table } from "./table.js";

const WARM_UP_MS = 1_000;

/** Measures puts of new keys during background activity, and collects the results in a table. */
export class PutMeter {
  readonly #system: System;
  readonly #rows = [["puts", "/s", "p50 ms", "p99 ms", "p99.9 ms"]];

  constructor(system: System) {
    this.#system = system;
  }

  async run(what: string, inFlight: number, seconds: number): Promise<Run> {
    const extent = { size: inFlight, warmUpMs: WARM_UP_MS };
    const run = await measure(this.#system, throughSdk("put-fresh"), {
      ...extent,
      measuredMs: seconds * 1_000,
    });
    this.#rows.push([what, ...[run.perSecond, run.p50Ms, run.p99Ms, run.p999Ms].map((n) => n.toFixed(2))]);
    return run;
  }

  toString(): string {
    return table(this.#rows);
  }
}
