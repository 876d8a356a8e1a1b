import type { HistoryText } from "../history/event-reader.ts";
import { HistoryReader } from "../history/operations.ts";
import { ISOLATION_LEVELS, type Isolation, includes } from "../transactions/isolation.ts";
import { findAnomalies } from "../transactions/list-append.ts";
import { ListLogs } from "../transactions/list-log.ts";
import { findLostCommits, missingAppends } from "../transactions/lost-commits.ts";
import { isRead, type Transaction } from "../transactions/transaction.ts";
import { happened } from "../transactions/unread-appends.ts";
import { outcomesOf } from "./evidence.ts";
import { InputError, invalidArgument } from "./input-error.ts";
import { type ModelChoice, signatureOf } from "./model-choice.ts";
import { type CheckSettings, type ReadingOptions, readInto } from "./reading.ts";
import { count, type Findings, notesOf } from "./report.ts";
import { explainAnomalies, reportAnomalies } from "./transaction-report.ts";

/** What a history is called that satisfies a level. */
const TITLES: Readonly<Record<Isolation, string>> = {
  "read-committed": "read committed",
  snapshot: "snapshot isolated",
  serializable: "serializable",
  "strict-serializable": "strictly serializable",
};

/** Reads a history of transactions on lists and looks for anomalies. Throws as `checkTexts` does. */
export function checkTransactions(
  texts: readonly HistoryText[],
  request: CheckSettings,
  options: ReadingOptions,
): Findings {
  const { dialect, independent, model } = request;
  const isolation = isolationOf(model);
  const logs = new ListLogs();
  const reader = new HistoryReader<Transaction>((invocation, _, notes) => logs.add(invocation, notes), {
    dialect,
    independent,
    readsOnly: ({ steps }) => steps.every(isRead),
    signatureOf: (f) => signatureOf(model.name, f),
  });
  const interrupted = readInto(reader, texts, request, options);
  if (interrupted !== undefined) return interrupted;
  const history = reader.end();
  const { operations } = history;
  const found = findAnomalies(operations, logs, isolation);
  const isOk = found.length === 0;
  const anomalies = isOk
    ? []
    : reportAnomalies([...findLostCommits(operations, isolation), ...found], history);
  const lines = isOk
    ? [`ok: ${TITLES[isolation]} (${count(operations.length, "transaction")})`]
    : [explainAnomalies(anomalies)];
  if (!isOk) {
    const weaker = ISOLATION_LEVELS.findLast(
      (level) => !includes(level, isolation) && findAnomalies(operations, logs, level).length === 0,
    );
    if (weaker !== undefined)
      lines.push(
        `hint: the history is ${TITLES[weaker]}; if the system promises no more, use --isolation ${weaker}`,
      );
  } else if (isolation === "snapshot" && hasUnorderedAppends(logs)) {
    lines.push(
      "hint: no read shows the order of some appends, which can hide a conflict; read every key at the end",
    );
  }
  const missing = isOk ? missingAppends(operations) : [];
  if (missing[0] !== undefined) {
    const { log, element, transaction } = missing[0].append;
    lines.push(
      `hint: even later reads lack ${count(missing.length, "committed append")}, such as append ${log.name} ${element} ` +
        `on line ${transaction.line}; this level allows stale reads, so it cannot tell them from lost writes`,
    );
  }
  return {
    verdict: isOk ? "ok" : "illegal",
    explanation: lines.join("\n"),
    model: model.name,
    operations: operations.length,
    indeterminate: history.indeterminate,
    outcomes: outcomesOf(history, operations.filter(({ call }) => call.steps.some(isRead)).length),
    partitions: 1,
    ...notesOf(history.notes),
    ...(isOk ? {} : { anomalies }),
  };
}

function isolationOf({ isolation, realtime }: ModelChoice): Isolation {
  if (isolation === undefined) return realtime === false ? "serializable" : "strict-serializable";
  if (!ISOLATION_LEVELS.includes(isolation))
    throw invalidArgument("isolation", `one of ${ISOLATION_LEVELS.join(", ")}`, isolation);
  if (realtime === false && isolation === "strict-serializable")
    throw new InputError("--no-realtime: contradicts --isolation strict-serializable");
  return isolation;
}

/** Whether several transactions appended elements to one key that nobody read. */
function hasUnorderedAppends({ logs }: ListLogs): boolean {
  return [...logs].some(({ appends, places }) => {
    const unread = [...appends.values()].filter(({ element }) => !places.has(element));
    return new Set(unread.map(({ transaction }) => transaction).filter(happened)).size > 1;
  });
}
