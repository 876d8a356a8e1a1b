import { checkTexts, isInputProblem } from "../checks/history-check.ts";
import { InputError, invalidArgument } from "../checks/input-error.ts";
import { choiceOf, type ModelChoice } from "../checks/model-choice.ts";
import type { ModelName } from "../checks/model-names.ts";
import type { Progress } from "../checks/reading.ts";
import type { CheckReport } from "../checks/report.ts";
import type { HistoryEvent } from "../history/event.ts";
import type { HistoryText } from "../history/event-reader.ts";
import { isCustomModel, type NondeterministicModel } from "../models/custom-model.ts";
import { jsonOf } from "../models/outputs.ts";
import { renderCheck } from "../reports/page.ts";
import type { Recorder } from "./recorder.ts";

/** A recorder, or the events of a history in order. */
export type RecordedHistory = Recorder | readonly HistoryEvent[];

const TIME_LIMIT_MS = 60_000;

/**
 * Checks a history against a built-in or custom model, in the calling thread. The verdict is `unknown` after
 * `timeLimitMs`, by default a minute. `progress` is called many times a second. Throws InputError if the
 * history does not fit the model.
 */
export function check<State, Input>(
  history: RecordedHistory,
  model: ModelName | ModelChoice | NondeterministicModel<State, Input>,
  {
    timeLimitMs = TIME_LIMIT_MS,
    progress,
  }: { readonly timeLimitMs?: number; readonly progress?: (progress: Progress) => void } = {},
): CheckReport {
  if (!(timeLimitMs >= 0)) throw invalidArgument("timeLimitMs", "a number of milliseconds", timeLimitMs);
  const startMs = performance.now();
  const options = {
    custom: isCustomModel(model) ? model : undefined,
    shouldStop: () => performance.now() - startMs > timeLimitMs,
    ...(progress && { progress }),
  };
  try {
    return checkTexts(textsOf(history), { model: choiceOf(model) }, options);
  } catch (cause) {
    throw isInputProblem(cause) ? new InputError(cause.message, { cause }) : cause;
  }
}

/** Renders a history and its check result as a self-contained HTML page. */
export function report(history: RecordedHistory, result: CheckReport, title = "history"): string {
  if (result?.verdict === undefined)
    throw invalidArgument("report", "the result of check after the history", result);
  return renderCheck(title, textsOf(history), result);
}

function textsOf(history: RecordedHistory): HistoryText[] {
  if (!Array.isArray(history) && !("lines" in Object(history)))
    throw invalidArgument("history", "a Recorder or an array of events (checkFile reads files)", history);
  return [{ lines: "lines" in history ? history.lines : history.map((event) => jsonOf(event)) }];
}
