import type { Operation } from "../models/model.ts";
import type { Anomaly } from "./anomaly.ts";
import { isRead, type Transaction } from "./transaction.ts";

/** Finds reads of elements that were never committed, or not in that order. */
export function* findDirtyReads(operations: readonly Operation<Transaction>[]): Iterable<Anomaly> {
  // Reads of a key are prefixes of the same list, so each element needs to be checked only once.
  const checked = new Map<object, number>();
  for (const { call: transaction } of operations) {
    for (const step of transaction.steps) {
      if (!isRead(step)) continue;
      const { log, length, own } = step;
      for (let at = checked.get(log) ?? 0; at < length; at++) {
        const element = log.order[at] ?? "";
        const append = log.appends.get(element);
        const read = `it read ${log.name} with ${element}, which`;
        if (append === undefined) {
          yield { kind: "read", name: "phantom", transaction, why: `${read} no transaction appended` };
        } else if (append.transaction.outcome === "failed") {
          const why = `${read} was appended by the aborted transaction of line ${append.transaction.line}`;
          yield { kind: "read", name: "G1a", transaction, why };
        } else if (append.previous !== undefined && !((log.places.get(append.previous) ?? at) < at)) {
          const why = `${read} is not preceded by ${append.previous}, although the transaction of line ${append.transaction.line} appended that first`;
          yield { kind: "read", name: "reordered-appends", transaction, why };
        }
      }
      checked.set(log, Math.max(checked.get(log) ?? 0, length));
      const last = log.appends.get(log.order[length - 1] ?? "");
      if (own === 0 && last?.isIntermediate === true && last.transaction !== transaction) {
        const why = `it read ${log.name} up to ${last.element}, after which the transaction of line ${last.transaction.line} appended more`;
        yield { kind: "read", name: "G1b", transaction, why };
      }
    }
  }
}
