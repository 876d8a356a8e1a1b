import type { HistoryShape } from "./generated-history.ts";
import type { Measured } from "./histories.ts";
import { OBJECT_KINDS, type ObjectKind } from "./objects.ts";

interface Column extends Omit<HistoryShape, "next"> {
  readonly keys?: number;
  /** The share of the calls that precede a wrong result. */
  readonly wrongAt?: number;
}

const COLUMNS: Readonly<Record<string, Column>> = {
  "10,000": { operations: 10_000, clients: 5 },
  "100,000": { operations: 100_000, clients: 5 },
  "10,000, late violation": { operations: 10_000, clients: 5, wrongAt: 0.95 },
  "100,000 on 100 keys": { operations: 100_000, clients: 10, keys: 100 },
  "1,000, 5% timeouts": { operations: 1_000, clients: 5, timeouts: 0.05 },
  "1,000, 10 clients": { operations: 1_000, clients: 10 },
};

function shapeOf({ create, wrong }: ObjectKind, { keys = 1, wrongAt, ...shape }: Column): HistoryShape {
  const objects = Array.from({ length: keys }, (_, key) => [`k${key}`, create()] as const);
  const wrongNumber = wrongAt === undefined ? undefined : Math.floor(wrongAt * shape.operations);
  return {
    ...shape,
    next: (random, number) => {
      const [key, next] = random.pick(objects);
      return { ...(number === wrongNumber ? wrong : next(random, number)), key };
    },
  };
}

/** Every kind of object in every shape of history. */
export const grid: readonly Measured[] = Object.entries(OBJECT_KINDS).flatMap(([name, kind]) =>
  Object.entries(COLUMNS).map(([heading, column]) => ({
    title: `${name}: ${heading}`,
    model: kind.model,
    initial: kind.initial,
    verdict: column.wrongAt === undefined ? "ok" : "illegal",
    shape: () => shapeOf(kind, column),
  })),
);
