import type { Model, Operation } from "../models/model.ts";
import { type Random, seededRandom } from "../random/seeded-random.ts";
import { historyWithTimeouts, plainVerdict, verdictsOf } from "./algorithms.ts";
import { isLinearizableByDefinition } from "./definition.ts";
import { confuse, generateHistory } from "./generated-history.ts";
import type { Reference } from "./reference.ts";

/** The verdicts of the checker and of the brute-force reference on one small history. */
export interface Comparison {
  readonly found: "ok" | "illegal" | "unknown";
  readonly expected: "ok" | "illegal";
  /** Returns the history as JSON, for debugging a disagreement. */
  describe(): string;
}

/**
 * Generates a history from the seed, either legal by construction or with corrupted results, and evaluates it
 * with every algorithm and with the brute-force reference.
 */
export function compareVerdicts<Call extends { readonly f: string }>(
  reference: Reference<Call>,
  seed: number,
): Comparison {
  const random = seededRandom(seed);
  const operations = smallHistory(reference, random);
  return compareAlgorithms(reference.model, operations, isLinearizableByDefinition(reference, operations));
}

/** Compares every algorithm with the plain depth-first search, on a history that is too long for brute force. */
export function compareWithSearch<Call>(reference: Reference<Call>, seed: number): Comparison {
  const { model } = reference;
  const operations = model.prune(historyWithTimeouts(reference, seededRandom(seed)));
  return compareAlgorithms(model, operations, plainVerdict(model, operations) === "ok");
}

/** The verdict found is that of the first algorithm that disagrees, if any does. */
export function compareAlgorithms<Call>(
  model: Model<Call>,
  operations: readonly Operation<Call>[],
  isLegal: boolean,
): Comparison {
  const expected = isLegal ? "ok" : "illegal";
  const [name = "every algorithm", found = expected] =
    [...verdictsOf(model, operations)].find(([, verdict]) => verdict !== expected) ?? [];
  return { found, expected, describe: () => `${name} on ${JSON.stringify(operations, null, 1)}` };
}

function smallHistory<Call extends { readonly f: string }>(
  reference: Reference<Call>,
  random: Random,
): Operation<Call>[] {
  const operations = generateHistory(reference, random, {
    operations: 4 + random.below(4),
    clients: 2 + random.below(3),
    keys: 1,
    indeterminate: random.below(3) * 0.15,
    values: 2 + random.below(3),
  });
  return random.chance(0.2) ? operations : confuse(random, operations);
}

/** The result of comparing the checker with the reference over many seeds. */
export interface Soundness {
  readonly ok: number;
  readonly illegal: number;
  /** The first seed for which the checker and the reference disagree. */
  readonly disagreement: { readonly seed: number; readonly comparison: Comparison } | undefined;
}

/** Compares the verdicts on `count` histories, starting at the seed; stops at the first difference. */
export function soundnessOf(
  compare: (seed: number) => Comparison,
  firstSeed: number,
  count: number,
): Soundness {
  const verdicts = { ok: 0, illegal: 0 };
  for (let seed = firstSeed; seed < firstSeed + count; seed++) {
    const comparison = compare(seed);
    if (comparison.found !== comparison.expected) return { ...verdicts, disagreement: { seed, comparison } };
    verdicts[comparison.expected] += 1;
  }
  return { ...verdicts, disagreement: undefined };
}
