import type { Operation } from "../models/model.ts";
import type { Anomaly } from "./anomaly.ts";
import type { Isolation } from "./isolation.ts";
import {
  type Append,
  describeAround,
  isRead,
  type KeyLog,
  type Transaction,
  type WholeRead,
} from "./transaction.ts";

/** An append that was acknowledged before the last read of its key began, and that this read lacks. */
export interface MissingAppend {
  readonly append: Append;
  readonly acknowledgedAt: number;
  readonly read: WholeRead;
}

/** Returns the missing appends, in the order of their acknowledgements. */
export function missingAppends(operations: readonly Operation<Transaction>[]): MissingAppend[] {
  const missing: MissingAppend[] = [];
  const lastElements = new Map<KeyLog, ReadonlySet<unknown>>();
  for (const { call, completedAt: acknowledgedAt = Number.POSITIVE_INFINITY } of operations) {
    for (const step of call.steps) {
      const read = step.log.lastRead;
      if (isRead(step) || read === undefined || read.invokedAt < acknowledgedAt) continue;
      const elements = lastElements.getOrInsertComputed(step.log, () => new Set(read.elements));
      if (!elements.has(step.element)) missing.push({ append: step, acknowledgedAt, read });
    }
  }
  return missing;
}

/**
 * Explains an illegal history by its missing appends. The weaker levels allow stale reads, so there an append
 * counts as lost only if its list has continued without it.
 */
export function findLostCommits(
  operations: readonly Operation<Transaction>[],
  isolation: Isolation,
): Anomaly[] {
  const missing = missingAppends(operations);
  const invokedAt = new Map(operations.map(({ call, invokedAt }) => [call, invokedAt]));
  const byKey = Map.groupBy(missing, ({ append }) => append.log);
  for (const [log, [first]] of byKey) {
    if (first === undefined) continue;
    const { append, acknowledgedAt, read } = first;
    const { elements } = read;
    // If some read contained the append, the lists part where they differ. Otherwise the append belongs before
    // the first one that began after it.
    const at = elements.findIndex((element, place) => {
      if (log.places.has(append.element)) return element !== log.order[place];
      const writer = log.appends.get(element)?.transaction;
      return writer !== undefined && (invokedAt.get(writer) ?? 0) > acknowledgedAt;
    });
    if (at < 0 && isolation !== "strict-serializable") continue;
    const place =
      at < 0
        ? `which ends before element ${elements.length + 1}`
        : `which continues with ${elements[at]} as element ${at + 1}`;
    const list = describeAround(elements, at < 0 ? elements.length : at);
    const pair = [
      {
        transaction: append.transaction,
        why: `its append of ${append.element} to ${log.name} was acknowledged before T2 began`,
      },
      { transaction: read.transaction, why: `${append.element} is missing from its list, ${place}: ${list}` },
    ] as const;
    return [
      { kind: "pair", name: "lost-commits", pair, lost: { appends: missing.length, keys: byKey.size } },
    ];
  }
  return [];
}
