import { scheduleOf } from "../checkers/schedule.js";
import { Search } from "../checkers/search.js";
import { Sweep } from "../checkers/sweep.js";
import { Sweeps } from "../checkers/sweeps.js";
import type { Model, Operation } from "../models/model.js";
import { type Random, seededRandom } from "../random/seeded-random.js";
import type { Comparison } from "./comparison.js";
import { confuse, generateHistory } from "./generated-history.js";
import type { Reference } from "./reference.js";

/** Enough steps for a sweep through a small history, unless merging produces states without end. */
const SWEEP_STEPS_MAX = 500;

/** The verdict of the depth-first search alone. */
export function plainVerdict<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
): "ok" | "illegal" {
  const search = new Search(model.compile(operations), operations);
  return search.advance(Number.POSITIVE_INFINITY) === "linearizable" ? "ok" : "illegal";
}

/** Generates a history that is too long for brute force, and has many unknown outcomes. */
export function historyWithTimeouts<Call>(reference: Reference<Call>, random: Random): Operation<Call>[] {
  const legal = generateHistory(reference, random, {
    operations: 6 + random.below(12),
    clients: 2 + random.below(3),
    keys: 1,
    indeterminate: 0.1 + random.below(3) * 0.2,
    values: 2 + random.below(3),
  });
  return random.chance(0.1) ? legal : confuse(random, confuse(random, legal));
}

/**
 * Compares the sweeps with the depth-first search. The narrowest sweeps also run alone, since they drop and
 * merge the most. If one of them claims a wrong proof, the verdict found is `unknown`.
 */
export function compareSweeps<Call>(reference: Reference<Call>, seed: number): Comparison {
  const { model } = reference;
  const operations = model.prune(historyWithTimeouts(reference, seededRandom(seed)));
  const expected = plainVerdict(model, operations);
  const machine = model.compile(operations);
  const isSound = (["drop", "merge"] as const).every((overflow) => {
    const sweep = new Sweep(machine, scheduleOf(operations), { width: 1, overflow });
    for (let steps = 0; steps < SWEEP_STEPS_MAX && sweep.status === "open"; steps++) sweep.step();
    const isProof = sweep.isExact || (sweep.status === "passed") === (overflow === "drop");
    return sweep.status === "open" || !isProof || (sweep.status === "passed") === (expected === "ok");
  });
  const sweeps = new Sweeps(machine, operations);
  sweeps.advanceTo(Number.POSITIVE_INFINITY);
  const verdicts = { linearizable: "ok", illegal: "illegal", open: "unknown", abandoned: "unknown" } as const;
  return {
    found: isSound ? verdicts[sweeps.status] : "unknown",
    expected,
    describe: () => JSON.stringify(operations, null, 1),
  };
}
