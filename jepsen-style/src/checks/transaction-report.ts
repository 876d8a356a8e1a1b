import type { History } from "../history/operations.ts";
import { describeOrigin } from "../history/origin.ts";
import type { Operation } from "../models/model.ts";
import { type Anomaly, type Dependency, meaningOf } from "../transactions/anomaly.ts";
import { describeTransaction, type Transaction } from "../transactions/transaction.ts";
import type { ReportedOperation } from "./counterexample.ts";

/** An anomaly in a report. */
export interface ReportedAnomaly {
  /** The anomaly's standard name, with the suffix `-realtime` if it involves a real-time dependency. */
  readonly name: string;
  /** A description of this type of anomaly. */
  readonly meaning: string;
  /** The transactions of a cycle in order, or those that show the anomaly. */
  readonly transactions: readonly (ReportedOperation & {
    /** What is wrong with the transaction, or why it precedes the next one in the cycle. */
    readonly why: string;
    /** In a cycle, the kind of dependency between this transaction and the next. */
    readonly dependency?: Dependency;
  })[];
}

/** Describes anomalies for a report, with the line numbers of their transactions. */
export function reportAnomalies(
  anomalies: readonly Anomaly[],
  { operations, originOf }: Pick<History<Transaction>, "operations" | "originOf">,
): ReportedAnomaly[] {
  const operationOf = new Map<Transaction, Operation<Transaction>>(operations.map((one) => [one.call, one]));
  const reported = (transaction: Transaction): ReportedOperation => {
    const operation = operationOf.get(transaction);
    const origin =
      operation === undefined ? { process: "?", invokeLine: transaction.line } : originOf(operation);
    return { call: describeTransaction(transaction), ...origin };
  };
  return anomalies.map((anomaly) => {
    const steps =
      anomaly.kind === "cycle" ? anomaly.cycle : anomaly.kind === "pair" ? anomaly.pair : [anomaly];
    return {
      name: anomaly.name,
      meaning: meaningOf(anomaly),
      transactions: steps.map((step) => ({
        ...reported(step.transaction),
        why: step.why,
        ...("dependency" in step ? { dependency: step.dependency } : {}),
      })),
    };
  });
}

/** Formats anomalies as text. A cycle is drawn as a chain that ends where it began. */
export function explainAnomalies(anomalies: readonly ReportedAnomaly[]): string {
  return anomalies
    .map(({ name, meaning, transactions }) => {
      const chain =
        transactions[0]?.dependency !== undefined
          ? ["T1", ...transactions.map((_, at) => `T${((at + 1) % transactions.length) + 1}`)]
          : [];
      return [
        `illegal: ${name}, ${meaning}`,
        ...(chain.length > 0 ? [`  ${chain.join(" -> ")}`] : []),
        ...transactions.flatMap((one, at) => [
          `  T${at + 1} (${describeOrigin(one)}): ${one.call}`,
          `    ${one.why}`,
        ]),
      ].join("\n");
    })
    .join("\n");
}
