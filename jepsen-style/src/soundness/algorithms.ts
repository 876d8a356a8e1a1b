import { checkLinearizability, quickVerdict } from "../checkers/linearizability.ts";
import { scheduleOf } from "../checkers/schedule.ts";
import { SEARCH_ORDERS, Search } from "../checkers/search.ts";
import { Sweep } from "../checkers/sweep.ts";
import { Sweeps } from "../checkers/sweeps.ts";
import type { Machine, Model, Operation } from "../models/model.ts";
import type { Random } from "../random/seeded-random.ts";
import { confuse, generateHistory } from "./generated-history.ts";
import type { Reference } from "./reference.ts";

/** Enough steps for a sweep through a small history, unless merging produces states without end. */
const SWEEP_STEPS_MAX = 500;

/** The verdict of the depth-first search alone, which tells all states apart. */
export function plainVerdict<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
): "ok" | "illegal" {
  const search = new Search({ ...model.compile(operations), groups: undefined }, operations);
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

type Verdict = "ok" | "illegal" | "unknown";

const VERDICTS = { linearizable: "ok", illegal: "illegal", open: "unknown", abandoned: "unknown" } as const;

/** Runs every search order and shortcut alone, and returns the verdict of each that claims a proof. */
export function verdictsOf<Call>(model: Model<Call>, all: readonly Operation<Call>[]): Map<string, Verdict> {
  const verdicts = new Map<string, Verdict>([
    ["the checker", checkLinearizability(model, all).kind],
    ["the quick check", quickVerdict(model, all)],
  ]);
  const operations = model.prune(all);
  const isLegal = model.decide?.(operations);
  if (isLegal !== undefined) verdicts.set("the method without a search", isLegal ? "ok" : "illegal");
  if (model.parts?.wrong?.(operations).length) verdicts.set("the count of wrong parts", "illegal");

  const run = (name: string, search: (machine: Machine) => Verdict | undefined): void => {
    const machine = model.compile(operations);
    let verdict = search(machine);
    if (verdict === "illegal" && machine.groups?.test(Number.POSITIVE_INFINITY) === "dissolved")
      verdict = search(machine);
    if (verdict !== undefined) verdicts.set(name, verdict);
  };
  for (const order of SEARCH_ORDERS) {
    run(`the search order ${order}`, (machine) => {
      const status = new Search(machine, operations, order).advance(Number.POSITIVE_INFINITY);
      return order === "prompt" && status === "illegal" ? undefined : VERDICTS[status];
    });
  }
  run("the sweeps", (machine) => {
    const sweeps = new Sweeps(machine, operations);
    sweeps.advanceTo(Number.POSITIVE_INFINITY);
    return VERDICTS[sweeps.status];
  });
  // The narrowest sweeps drop and merge the most.
  for (const overflow of ["drop", "merge"] as const) {
    run(`one sweep with ${overflow}`, (machine) => {
      const sweep = new Sweep(machine, scheduleOf(operations), { width: 1, overflow });
      for (let steps = 0; steps < SWEEP_STEPS_MAX && sweep.status === "open"; steps++) sweep.step();
      const isProof = sweep.isExact || (sweep.status === "passed") === (overflow === "drop");
      if (sweep.status === "open" || !isProof) return undefined;
      return sweep.status === "passed" ? "ok" : "illegal";
    });
  }
  return verdicts;
}
