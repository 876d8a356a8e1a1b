import { isNotJson, outputNeeded } from "../models/not-json.ts";
import { canonical, textOf } from "./canonical.ts";
import type { EventType, ParsedEvent } from "./event.ts";
import { HistoryError } from "./history-error.ts";
import type { Invocation } from "./invocation.ts";
import type { Notes } from "./notes.ts";

/** What a function of a model takes and returns. */
export type Signature =
  /** Takes nothing, and returns a value. */
  | "query"
  /** Takes an argument, and returns a value. */
  | "value"
  /** Takes an argument, and returns nothing. */
  | "command"
  /** Takes and returns nothing. */
  | "reset"
  /** Returns whether it succeeded. The model checks a refusal. */
  | "condition"
  /** The same, but a caller always learns the result, so it must be recorded as true or false. */
  | "comparison"
  /** Returns whether it succeeded. A refusal is a failure, which proves nothing. */
  | "attempt"
  /** Returns a value, or false for a refusal. */
  | "grant"
  /** A function of a user's model, which gets all fields as they are. */
  | "custom";

const NEEDS_OUTPUT: readonly Signature[] = ["query", "value", "condition", "comparison", "grant"];

/** How an operation ended. `refused` is a completion with the result false that the model checks. */
export type Ending = Exclude<EventType, "invoke"> | "refused";

/** Interprets completions. Whatever the decoder of a model will not use, it notes or rejects. */
export class Results {
  readonly #signatureOf: (f: string) => Signature;
  readonly #notes: Notes;
  /** For each conditional function, the line of its first output of null, and of its first other output. */
  readonly #firstLines = new Map<string, { null?: number; other?: number }>();

  constructor(signatureOf: (f: string) => Signature, notes: Notes) {
    this.#signatureOf = signatureOf;
    this.#notes = notes;
  }

  /** Returns how an operation ended. Throws a HistoryError if its result is ambiguous. */
  endingOf({ invoke, line: invokeLine, completion }: Invocation): Ending {
    if (completion === undefined) return "info";
    const { event, line } = completion;
    const { type, result, output } = event;
    if (type !== "ok") {
      if (isGiven(output)) this.#notes.add("unfinishedOutput", line);
      return type === "fail" ? "fail" : "info";
    }
    if (isGiven(event.repeated)) requireRepetition(invoke, event, line);
    const signature = this.#signatureOf(event.f);
    if (isNotJson(output) && NEEDS_OUTPUT.includes(signature))
      throw new HistoryError(line, outputNeeded(event.f, output));
    const takesNothing = signature === "query" || signature === "reset";
    if (
      takesNothing &&
      isGiven(invoke.value) &&
      (signature === "reset" || !isSame(invoke.value, event.value))
    )
      this.#notes.add("ignoredArgument", invokeLine);
    switch (signature) {
      case "custom":
        if (result !== undefined && isGiven(output) && output !== result)
          this.#notes.add("ignoredOutput", line);
        return "ok";
      case "query":
      case "value":
        if (result === false) this.#notes.add("ignoredResult", line);
        return "ok";
      case "command":
      case "reset":
        if ((result ?? output) === false) this.#notes.add("ignoredResult", line);
        else if (isGiven(output)) this.#notes.add("ignoredOutput", line);
        return "ok";
      case "grant":
        return (result ?? output) === false ? "fail" : "ok";
      case "attempt":
        return this.#succeeded(event, signature, line) ? "ok" : "fail";
      case "condition":
      case "comparison":
        return this.#succeeded(event, signature, line) ? "ok" : "refused";
    }
  }

  /**
   * Clients report a refusal in many ways, such as null or 0, and the recorder writes null for a call that
   * returns nothing. So null is a success only if the function never returns anything else.
   */
  #succeeded({ f, result, output }: ParsedEvent, signature: Signature, line: number): boolean {
    if (result !== undefined && typeof output === "boolean" && output !== result)
      throw new HistoryError(line, `expected "result" and "output" to agree, found ${result} and ${output}`);
    if (result !== undefined || output === undefined) return result ?? true;
    const first = this.#firstLines.getOrInsertComputed(f, () => ({}));
    first[output === null ? "null" : "other"] ??= line;
    if (first.null !== undefined && first.other !== undefined) throw notBoolean(f, null, first.null);
    if (typeof output === "boolean") return output;
    const mayMeanSuccess = output === null ? signature !== "comparison" : signature === "attempt" && output;
    if (!mayMeanSuccess) throw notBoolean(f, output, line);
    this.#notes.add("assumedSuccess", line);
    return true;
  }
}

function notBoolean(f: string, output: unknown, line: number): HistoryError {
  return new HistoryError(
    line,
    `expected the output of ${f} as true or false, found ${textOf(output)}; record whether the call succeeded, ` +
      "such as reply !== null",
  );
}

function requireRepetition(invoke: ParsedEvent, { repeated, output }: ParsedEvent, line: number): void {
  if (isSame(repeated, invoke.value) || isSame(repeated, output)) return;
  throw new HistoryError(
    line,
    `expected "value" to repeat the argument or "output", found ${textOf(repeated)}; record the result in only one of them`,
  );
}

function isGiven(value: unknown): boolean {
  return value !== undefined && value !== null;
}

function isSame(a: unknown, b: unknown): boolean {
  return a === b || canonical(a) === canonical(b);
}
