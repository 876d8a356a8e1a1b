import type { Operation } from "../models/model.js";
import { type Append, isRead, type KeyLog, type Transaction } from "./transaction.js";

/**
 * Returns the committed appends that no read contains, although a read of their key began after the commit.
 * That is how a lost write looks, but without real-time order the read may simply be ordered first.
 */
export function missingAppends(operations: readonly Operation<Transaction>[]): Append[] {
  const lastReadAt = new Map<KeyLog, number>();
  for (const { call, invokedAt } of operations) {
    for (const { log } of call.steps.filter(isRead))
      lastReadAt.set(log, Math.max(invokedAt, lastReadAt.get(log) ?? 0));
  }
  return operations.flatMap(({ call, completedAt = Number.POSITIVE_INFINITY }) =>
    call.steps.filter(
      (step): step is Append =>
        !isRead(step) && !step.log.places.has(step.element) && completedAt < (lastReadAt.get(step.log) ?? 0),
    ),
  );
}
