import { explain } from "../checkers/explanation.ts";
import {
  type CheckOptions,
  checkLinearizability,
  type SearchProgress,
  type Verdict,
} from "../checkers/linearizability.ts";
import type { HistoryText } from "../history/event-reader.ts";
import { HistoryError } from "../history/history-error.ts";
import { type History, HistoryReader } from "../history/operations.ts";
import { describeOrigin } from "../history/origin.ts";
import { ModelError } from "../models/custom.ts";
import type { NondeterministicModel } from "../models/custom-model.ts";
import type { Model, Operation } from "../models/model.ts";
import { counterexampleOf } from "./counterexample.ts";
import { drawCounterexample } from "./counterexample-text.ts";
import { observationsOf, outcomesOf } from "./evidence.ts";
import { describeExtent, extentOf } from "./extent.ts";
import { adviceFor, hintsFor } from "./hints.ts";
import { InputError } from "./input-error.ts";
import { signatureOf, withModel } from "./model-choice.ts";
import { type CheckSettings, type ReadingOptions, readInto } from "./reading.ts";
import { type CheckReport, type Findings, notesOf, withEvidence } from "./report.ts";
import { checkTransactions } from "./transaction-check.ts";

/** Limits and callbacks for the check of a history. */
export type HistoryCheckOptions = Omit<CheckOptions, "progress"> &
  ReadingOptions & {
    /**
     * Called for an illegal history before the search for a small counterexample, which may run out of time
     * or memory.
     */
    readonly refuted?: (report: CheckReport) => void;
    /** The user's model, used when the model name is `custom`. */
    readonly custom?: NondeterministicModel | undefined;
  };

/** Whether a check failed because of its files, its options or its model. */
export function isInputProblem(error: unknown): error is Error {
  const isSystemError = error instanceof Error && "syscall" in error;
  return isSystemError || [HistoryError, InputError, ModelError].some((kind) => error instanceof kind);
}

/**
 * Reads a history and checks it. Throws a HistoryError when it cannot be read, an InputError for an
 * unsuitable initial value, and the file system's errors.
 */
export function checkTexts(
  texts: readonly HistoryText[],
  request: CheckSettings,
  options: HistoryCheckOptions = {},
): CheckReport {
  const startedAt = performance.now();
  const complete = (findings: Findings): CheckReport => ({
    ...withEvidence(findings),
    durationMs: Math.round(performance.now() - startedAt),
  });
  return complete(examine(texts, request, options, (findings) => options.refuted?.(complete(findings))));
}

function examine(
  texts: readonly HistoryText[],
  request: CheckSettings,
  options: HistoryCheckOptions,
  refuted: (findings: Findings) => void,
): Findings {
  const { dialect, independent } = request;
  const { name, initial } = request.model;
  if (name === "list-append") {
    if (initial !== undefined) throw new InputError("--initial: lists always start empty");
    return checkTransactions(texts, request, options);
  }
  if (request.model.isolation !== undefined)
    throw new InputError("--isolation: applies only to transactional models, such as list-append");
  return withModel({ name, initial, custom: options.custom }, (model, decode) => {
    const reader = new HistoryReader(decode, {
      dialect,
      independent,
      readsOnly: model.readsOnly,
      signatureOf: (f) => signatureOf(name, f),
    });
    const interrupted = readInto(reader, texts, request, options);
    if (interrupted !== undefined) return interrupted;
    const history = reader.end();
    const { lines } = reader.events;
    const searches = new Map<string, SearchProgress>();
    const verdict = checkLinearizability(model, history.operations, {
      ...options,
      progress: (decided, partitions, search) => {
        if (search !== undefined) searches.set(search.partition, search);
        options.progress?.({ lines, decided, partitions, ...(search && { search }) });
      },
    });
    const report = reportOf(request, model, history, verdict, refuted, options);
    const stuck = report.undecided?.map((key) => searches.get(key)).find((search) => search !== undefined);
    if (stuck === undefined) return report;
    const own = model.prune(
      history.operations.filter(({ call }) => model.partition(call) === stuck.partition),
    );
    return { ...report, explanation: [report.explanation, ...adviceFor(request, own, stuck)].join("\n") };
  });
}

/** Turns a verdict into a report. */
function reportOf<Call>(
  request: CheckSettings,
  model: Model<Call>,
  history: History<Call>,
  verdict: Verdict<Call>,
  refuted: (findings: Findings) => void,
  limits: HistoryCheckOptions,
): Findings {
  const { operations, originOf, indeterminate } = history;
  const { observations, unobserved } = observationsOf(model, operations);
  const report = {
    outcomes: {
      ...outcomesOf(history, observations),
      ...(request.model.name !== "custom" && unobserved && { unobserved }),
    },
    verdict: verdict.kind,
    model: request.model.name,
    ...notesOf(history.notes),
    operations: operations.length,
    indeterminate,
    partitions: verdict.partitions,
  };
  switch (verdict.kind) {
    case "ok":
    case "unknown": {
      const explanation = explain(model, verdict, operations.length, ({ id }) => `operation ${id}`);
      const undecided = verdict.kind === "unknown" ? { undecided: verdict.undecided } : {};
      return { ...report, explanation, ...undecided };
    }
    case "illegal": {
      const { partition, operations: own, mismatch } = verdict.refutation;
      const locate = (operation: Operation<Call>): string => describeOrigin(originOf(operation));
      const found = explain(model, verdict, operations.length, locate);
      refuted({
        ...report,
        explanation: [found, ...hintsFor(request, history, mismatch, undefined)].join("\n"),
      });
      const counterexample = counterexampleOf(model, verdict.refutation, originOf);
      const drawing = drawCounterexample(counterexample, own.length);
      const extent = extentOf(model, operations, verdict, limits);
      const explanation = [
        `illegal: ${partition} is not linearizable`,
        ...drawing,
        ...describeExtent(extent, verdict.partitions),
        ...hintsFor(request, history, mismatch, counterexample),
      ].join("\n");
      const illegal = { partition, operations: own.length, counterexample };
      return { ...report, explanation, illegal, extent };
    }
  }
}
