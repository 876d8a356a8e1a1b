import type { HistoryText } from "../history/event-reader.js";
import { HistoryReader } from "../history/operations.js";
import { findAnomalies } from "../transactions/list-append.js";
import { ListLogs } from "../transactions/list-log.js";
import { isRead } from "../transactions/transaction.js";
import { type CheckSettings, type ReadingOptions, readInto } from "./reading.js";
import { type CheckReport, count, notesOf } from "./report.js";
import { explainAnomalies, reportAnomalies } from "./transaction-report.js";

const REALTIME_HINT =
  "hint: the history is serializable; if the system does not promise real-time order, add --no-realtime";

/** Reads a history of transactions on lists and looks for anomalies. Throws as `checkShare` does. */
export function checkTransactions(
  texts: readonly HistoryText[],
  request: CheckSettings,
  options: ReadingOptions,
): CheckReport {
  const startedAt = performance.now();
  const { dialect, independent, model } = request;
  const logs = new ListLogs();
  const reader = new HistoryReader((invocation) => logs.add(invocation), { dialect, independent });
  const interrupted = readInto(reader, texts, request, options);
  if (interrupted !== undefined) return interrupted;
  const history = reader.end();
  const anomalies = reportAnomalies(
    findAnomalies(history.operations, logs, model.realtime !== false),
    history,
  );
  const verdict = anomalies.length > 0 ? "illegal" : "ok";
  const reads = history.operations.some(({ call }) => call.steps.some(isRead));
  const report = {
    model: model.name,
    operations: history.count,
    indeterminate: history.indeterminate,
    partitions: 1,
    ...notesOf(history.notes),
    durationMs: Math.round(performance.now() - startedAt),
  };
  if (verdict === "ok" && !reads) {
    return {
      ...report,
      verdict: "unknown",
      explanation: "unknown: no transaction read anything, so the history proves nothing",
    };
  }
  const isOnlyStale =
    verdict === "illegal" &&
    model.realtime !== false &&
    findAnomalies(history.operations, logs, false).length === 0;
  const order = model.realtime === false ? "serializable" : "strictly serializable";
  return {
    ...report,
    verdict,
    explanation:
      verdict === "ok"
        ? `ok: ${order} (${count(history.count, "transaction")})`
        : explainAnomalies(anomalies) + (isOnlyStale ? `\n${REALTIME_HINT}` : ""),
    ...(anomalies.length > 0 ? { anomalies } : {}),
  };
}
