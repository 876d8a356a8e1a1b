import type { Anomaly } from "./anomaly.ts";
import { describeList, isRead, type KeyLog, type Read, type Transaction } from "./transaction.ts";

/**
 * Finds two committed transactions that read the same version of a list and both appended to it. Whichever
 * came second did not see the other's append, even if no read reveals their order.
 */
export function findLostUpdate(transactions: Iterable<Transaction>): Anomaly | undefined {
  const updaters = new Map<KeyLog, Map<number, Transaction>>();
  for (const transaction of transactions) {
    for (const read of updatedReads(transaction)) {
      const byLength = updaters.getOrInsertComputed(read.log, () => new Map<number, Transaction>());
      const other = byLength.getOrInsert(read.length, transaction);
      if (other === transaction) continue;
      const seen = `read ${read.log.name} as ${describeList(read.log.order.slice(0, read.length))}`;
      const cycle = [other, transaction].map((one, at) => ({
        transaction: one,
        dependency: "rw" as const,
        why: `${seen} and appended to it, without seeing the append of T${2 - at}`,
      }));
      return { kind: "cycle", name: "lost-update", cycle };
    }
  }
  return undefined;
}

/** The reads that precede a transaction's first append to the same list. */
function updatedReads({ steps }: Transaction): Read[] {
  const appended = new Set(steps.flatMap((step) => (isRead(step) ? [] : [step.log])));
  return steps.filter(isRead).filter(({ log, own }) => own === 0 && appended.has(log));
}
