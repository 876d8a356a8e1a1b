import { expect, it } from "vitest";
import { seededRandom } from "../random/seeded-random.ts";
import { generateHistory } from "../soundness/generated-history.ts";
import { queueReference, setReference } from "../soundness/references.ts";
import { checkLinearizability } from "./linearizability.ts";

const verdictOf = ({ model }, operations, partitionStepsMax) =>
  checkLinearizability(model, operations, { partitionStepsMax }).kind;

it.each([1, 2, 3])(
  "decides a legal history with timeouts in a few steps for each operation: seed %i",
  (seed) => {
    const shape = { operations: 2_000, clients: 5, keys: 1, indeterminate: 0.05, values: 5 };
    const operations = generateHistory(setReference, seededRandom(seed), shape);
    expect(verdictOf(setReference, operations, 10 * operations.length)).toBe("ok");
  },
);

it("decides a queue whose unknown enqueue took effect after its caller gave up, and shows only much later", () => {
  const operation = (f, value, invokedAt, completedAt) => ({
    call: { f, key: "q", value },
    invokedAt,
    completedAt,
  });
  // The pairs can be enqueued in 2^30 orders, and none of those shows whether the unknown enqueue came first.
  const values = Array.from({ length: 60 }, (_, n) => String(n % 2));
  const operations = [
    { ...operation("enqueue", "late", 1, undefined), abandonedAt: 2 },
    operation("dequeue", "null", 3, 4),
    ...values.map((value, n) => operation("enqueue", value, 10 + 2 * n - (n % 2), 12 + 2 * n - (n % 2))),
    ...["late", ...values].map((value, n) => operation("dequeue", value, 200 + 2 * n, 201 + 2 * n)),
  ].map((one, id) => ({ ...one, id }));
  expect(verdictOf(queueReference, operations, 100_000)).toBe("ok");
});
