import type { RegisterCall } from "../models/register.ts";
import { canonical } from "./canonical.ts";
import { HistoryError } from "./history-error.ts";
import type { Invocation } from "./invocation.ts";
import type { CallOutcome, DecodeCall } from "./operations.ts";
import { argumentOf, partitionOf, succeededOf, unknownFunction } from "./values.ts";

/** Decodes `read`, `write`, `delete`, which writes null, and `cas` with `[from, to]`. Values are any JSON. */
export function decodeRegisterCall(invocation: Invocation, outcome: CallOutcome): RegisterCall {
  const { invoke, line, completion } = invocation;
  const key = partitionOf(invocation);
  const completionLine = completion?.line ?? line;
  switch (invoke.f) {
    case "read": {
      if (outcome === "unknown") return { f: "read", key, value: canonical(null) };
      if (completion?.event.value === undefined) {
        throw new HistoryError(
          completionLine,
          'expected the value read in "value" or "output" (null for none)',
        );
      }
      return { f: "read", key, value: canonical(completion.event.value) };
    }
    case "write": {
      if (invoke.value === undefined)
        throw new HistoryError(line, 'expected the value to write in "value" or "input"');
      return { f: "write", key, value: canonical(argumentOf(invocation)) };
    }
    case "delete":
      return { f: "write", key, value: canonical(null) };
    case "cas": {
      const pair: unknown = argumentOf(invocation);
      if (!Array.isArray(pair) || pair.length !== 2) {
        throw new HistoryError(line, `expected "value" as [from, to] for cas, found ${canonical(pair)}`);
      }
      const [from, to]: unknown[] = pair;
      const succeeded = outcome === "unknown" ? undefined : succeededOf(invocation);
      return { f: "cas", key, from: canonical(from), to: canonical(to), succeeded };
    }
    default:
      throw unknownFunction(invocation, "read, write, delete or cas");
  }
}

/** The same for Knossos's register, which ignores reads of null. They are counted in a note. */
export const decodeKnossosCall: DecodeCall<RegisterCall> = (invocation, outcome, notes) => {
  const call = decodeRegisterCall(invocation, outcome);
  if (outcome === "ok" && call.f === "read" && call.value === canonical(null))
    notes.add("ignoredNullRead", invocation.completion?.line ?? invocation.line);
  return call;
};
