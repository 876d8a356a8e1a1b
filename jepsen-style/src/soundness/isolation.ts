import type { Operation } from "../models/model.ts";
import { type Random, seededRandom } from "../random/seeded-random.ts";
import type { Isolation } from "../transactions/isolation.ts";
import type { Comparison } from "./comparison.ts";
import { anomaliesIn, type Step, type TransactionCall, writeTransactions } from "./transactions.ts";

type Steps = readonly Step[];
type WeakLevel = Exclude<Isolation, "strict-serializable">;

const KEYS = ["x", "y", "z"];

function appendsOf(transactions: readonly Steps[], key: string): string[] {
  return transactions.flat().flatMap((step) => (step[0] === "append" && step[1] === key ? [step[2]] : []));
}

/** What step `at` of a transaction reads if it sees the given transactions. */
function listAt(steps: Steps, at: number, visible: readonly Steps[]): string[] {
  return appendsOf([...visible, steps.slice(0, at)], steps[at]?.[1] ?? "");
}

/** Whether a transaction can commit after `earlier`, by the definition of the level. */
function canFollow(earlier: readonly Steps[], steps: Steps, level: WeakLevel): boolean {
  const snapshots = Array.from({ length: earlier.length + 1 }, (_, length) => earlier.slice(0, length));
  const sees = (at: number, visible: readonly Steps[]): boolean =>
    steps[at]?.[0] !== "r" || String(steps[at]?.[2]) === String(listAt(steps, at, visible));
  switch (level) {
    case "read-committed":
      // Each read sees some committed state. After the transaction's own append, that is the latest one.
      return steps.every(([, key], at) =>
        (appendsOf([steps.slice(0, at)], key).length > 0 ? [earlier] : snapshots).some((one) =>
          sees(at, one),
        ),
      );
    case "snapshot":
      // All reads see one snapshot, and no transaction that committed since then wrote a key that this one
      // writes.
      return snapshots.some(
        (snapshot) =>
          steps.every((_, at) => sees(at, snapshot)) &&
          steps.every(([f, key]) => f === "r" || appendsOf(earlier.slice(snapshot.length), key).length === 0),
      );
    case "serializable":
      return steps.every((_, at) => sees(at, earlier));
  }
}

/** Tries every commit order, with and without each transaction whose outcome is unknown. */
function hasCommitOrder(
  earlier: Steps[],
  left: readonly Operation<TransactionCall>[],
  level: WeakLevel,
): boolean {
  if (left.every(({ completedAt }) => completedAt === undefined)) return true;
  return left.some(
    (one) =>
      canFollow(earlier, one.call.steps, level) &&
      hasCommitOrder(
        [...earlier, one.call.steps],
        left.filter((other) => other !== one),
        level,
      ),
  );
}

/** Generates transactions that read from old, mixed or uncommitted states. The last one reads every key. */
function generate(random: Random): Operation<TransactionCall>[] {
  const keys = KEYS.slice(random.below(2));
  const planned = Array.from(
    { length: 2 + random.below(4) },
    (_, id): Steps =>
      Array.from({ length: 1 + random.below(3) }, (_, at) =>
        random.chance(0.5) ? ["r", random.pick(keys), []] : ["append", random.pick(keys), `${id}.${at}`],
      ),
  );
  const disorder = random.pick([0, 0.2, 0.6]);
  const unknown = new Set(planned.filter(() => random.chance(0.15)));
  const committed = planned.filter((steps) => !unknown.has(steps) || random.chance(0.5));
  const operations = planned.map((steps, id): Operation<TransactionCall> => {
    const snapshot = (): Steps[] => committed.slice(0, random.below(committed.indexOf(steps) + 1));
    const usual = snapshot();
    const results = steps.flatMap((step, at): Step[] => {
      if (step[0] === "append") return [step];
      if (unknown.has(steps)) return [];
      if (!random.chance(disorder)) return [["r", step[1], listAt(steps, at, usual)]];
      const any = committed.slice(0, random.below(committed.length + 1)).filter((other) => other !== steps);
      const list = listAt(steps, at, random.chance(0.5) ? any : snapshot());
      return [["r", step[1], random.chance(0.2) ? list.slice(0, -1) : list]];
    });
    const completedAt = unknown.has(steps) ? undefined : planned.length + id;
    return { id, call: { f: "txn", steps: results }, invokedAt: id, completedAt };
  });
  const steps = keys.map((key): Step => {
    const list = appendsOf(committed, key);
    // Sometimes swap two neighbours, which interleaves or reorders appends.
    if (random.chance(disorder / 3)) {
      const at = random.below(list.length);
      list.splice(at, 0, ...list.splice(at + 1, 1));
    }
    return ["r", key, list];
  });
  const id = planned.length;
  return [...operations, { id, call: { f: "txn", steps }, invokedAt: 2 * id, completedAt: 2 * id + 1 }];
}

/** Compares the dependency analysis for an isolation level with a brute-force search for a commit order. */
export function compareIsolation(level: WeakLevel, seed: number): Comparison {
  const random = seededRandom(seed);
  const generated = generate(random);
  const hasFinalRead = random.chance(0.7);
  const operations = hasFinalRead ? generated : generated.slice(0, -1);
  const history = writeTransactions(operations);
  const found = anomaliesIn(history, level).length === 0 ? "ok" : "illegal";
  // Snapshot isolation depends on the order of all appends. Without it, only `illegal` is a proof.
  if (level === "snapshot" && !hasFinalRead && found === "ok")
    return compareIsolation(level, random.below(2 ** 32));
  return {
    found,
    expected: hasCommitOrder([], operations, level) ? "ok" : "illegal",
    describe: () => history,
  };
}
