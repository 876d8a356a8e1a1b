import { explain } from "../checkers/explanation.js";
import { type CheckOptions, checkLinearizability, type Verdict } from "../checkers/linearizability.js";
import { type History, HistoryReader } from "../history/operations.js";
import type { Model, Operation } from "../models/model.js";
import { counterexampleOf, drawCounterexample } from "./counterexample.js";
import { InputError } from "./input-error.js";
import { type ModelName, withModel } from "./model-choice.js";
import { type CheckRequest, type ReadingOptions, readInto } from "./reading.js";
import type { CheckReport } from "./report.js";
import { checkTransactions } from "./transaction-check.js";

/** One of several shares of the keys. */
export interface Share {
  /** Its index, from 0. */
  readonly index: number;
  /** The number of shares. */
  readonly of: number;
}

/** Limits for checking a share. */
export type ShareOptions = Omit<CheckOptions, "progress"> &
  ReadingOptions & {
    /**
     * Called for an illegal history before the search for a small counterexample, which may run out of time
     * or memory.
     */
    readonly refuted?: (report: CheckReport) => void;
  };

/**
 * Reads a history and checks the keys of one share. Throws a HistoryError when it cannot be read, an
 * InputError for an unsuitable initial value, and the file system's errors.
 */
export function checkShare(request: CheckRequest, { index, of }: Share, options: ShareOptions): CheckReport {
  const { dialect, independent } = request;
  const { name, initial } = request.model;
  // Transactions connect all keys, so there is only one share.
  if (name === "list-append") {
    if (initial !== undefined) throw new InputError("--initial: lists always start empty");
    return checkTransactions(request, options);
  }
  return withModel({ name, initial }, (model, decode) => {
    const startedAt = performance.now();
    const wants = (key: number | string | undefined): boolean => of === 1 || hash(key) % of === index;
    const reader = new HistoryReader(decode, { dialect, independent, wants });
    const interrupted = readInto(reader, request, options);
    if (interrupted !== undefined) return interrupted;
    const history = reader.end();
    const verdict = checkLinearizability(model, history.operations, {
      ...options,
      progress: (decided, partitions) => options.progress?.({ lines: reader.lines, decided, partitions }),
    });
    return reportOf(name, model, history, verdict, startedAt, options.refuted);
  });
}

/** Spreads keys over shares; equal keys always get the same share. */
function hash(key: number | string | undefined): number {
  let value = 0;
  for (const character of String(key)) value = (Math.imul(value, 31) + (character.codePointAt(0) ?? 0)) >>> 0;
  return value;
}

/** Turns a verdict into a report. */
function reportOf<Call>(
  name: ModelName,
  model: Model<Call>,
  { operations, originOf, count, indeterminate }: History<Call>,
  verdict: Verdict<Call>,
  startedAt: number,
  refuted: ShareOptions["refuted"],
): CheckReport {
  const report = {
    verdict: verdict.kind,
    model: name,
    operations: count,
    indeterminate,
    partitions: verdict.kind === "illegal" ? 1 : verdict.partitions,
  };
  switch (verdict.kind) {
    case "ok":
    case "unknown": {
      const explanation = explain(model, verdict, operations.length, ({ id }) => `operation ${id}`);
      const undecided = verdict.kind === "unknown" ? { undecided: verdict.undecided } : {};
      return { ...report, explanation, ...undecided, durationMs: since(startedAt) };
    }
    case "illegal": {
      const { partition, operations: own } = verdict.refutation;
      const locate = (operation: Operation<Call>): string => {
        const { process, invokeLine } = originOf(operation);
        return `process ${process}, line ${invokeLine}`;
      };
      const found = explain(model, verdict, operations.length, locate);
      refuted?.({ ...report, explanation: found, durationMs: since(startedAt) });
      const counterexample = counterexampleOf(model, own, originOf);
      const drawing = drawCounterexample(counterexample, own.length);
      const explanation = [`illegal: ${partition} is not linearizable`, ...drawing].join("\n");
      const illegal = { partition, operations: own.length, counterexample };
      return { ...report, explanation, illegal, durationMs: since(startedAt) };
    }
  }
}

function since(startedAt: number): number {
  return Math.round((performance.now() - startedAt) * 100) / 100;
}
