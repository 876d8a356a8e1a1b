import { expect, it } from "vitest";
import { volume } from "../../../test/volume.ts";
import type { RegisterCall } from "../models/register.ts";
import type { SetCall } from "../models/set.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { plainVerdict } from "./algorithms.ts";
import { confuse, generateHistory } from "./generated-history.ts";
import type { Reference } from "./reference.ts";
import { queueReference, registerReference, setReference } from "./references.ts";

const HISTORIES = volume(10_000, 100_000);

/**
 * Checks that `decide` agrees with the general search on the given number of histories that it can decide.
 */
function expectAgreement<Call extends { readonly f: string }>(reference: Reference<Call>): void {
  const { model } = reference;
  const seen = { legal: 0, illegal: 0, withUnknown: 0 };
  for (let seed = 0; seen.legal + seen.illegal < HISTORIES; seed++) {
    const random = seededRandom(seed);
    const shape = { operations: 4 + random.below(8), clients: 2 + random.below(3), keys: 1, values: 100 };
    const legal = generateHistory(reference, random, { ...shape, indeterminate: random.below(3) * 0.15 });
    // Swapping two calls keeps the values distinct. Some operations then lose their completion time but keep
    // their result, as in a minimised history.
    const [a, b] = [random.pick(legal), random.pick(legal)];
    const swapped = legal.map((one) => ({
      ...one,
      call: one === a ? b.call : one === b ? a.call : one.call,
    }));
    const changed = random.chance(0.7) ? swapped : confuse(random, legal);
    const operations = changed.map((one) => (random.chance(0.05) ? { ...one, completedAt: undefined } : one));
    const isLegal = model.decide?.(model.prune(operations));
    if (isLegal === undefined) continue;
    const kind = plainVerdict(model, model.prune(operations));
    if (kind !== (isLegal ? "ok" : "illegal"))
      expect.unreachable(`seed ${seed}: ${JSON.stringify(operations)}`);
    seen[isLegal ? "legal" : "illegal"] += 1;
    if (operations.some(({ completedAt }) => completedAt === undefined)) seen.withUnknown += 1;
  }
  expect(Math.min(...Object.values(seen))).toBeGreaterThan(HISTORIES / 10);
}

it("the algorithm for queues with distinct values agrees with the search", () => {
  expectAgreement(queueReference);
});

it("the algorithm for registers with distinct writes agrees with the search", () => {
  expectAgreement<RegisterCall>({
    ...registerReference,
    draw: (random, key, value) => ({ f: random.chance(0.5) ? "read" : "write", key, value }),
  });
});

it("the algorithm for sets with distinct elements agrees with the search", () => {
  expectAgreement(setReference);
});

it("the algorithm for sets agrees with the search if elements are removed again", () => {
  expectAgreement<SetCall>({
    ...setReference,
    draw: (random, key, value) => {
      const call = setReference.draw(random, key, value);
      return call.f === "read" || random.chance(0.5)
        ? call
        : { f: "remove", key, value: String(Number(value) - 1 - random.below(4)) };
    },
  });
});
