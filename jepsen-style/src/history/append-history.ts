import type { AppendCall } from "../models/append.ts";
import { canonical } from "./canonical.ts";
import { HistoryError } from "./history-error.ts";
import type { Invocation } from "./invocation.ts";
import type { CallOutcome } from "./operations.ts";
import { argumentOf, partitionOf, unknownFunction } from "./values.ts";

/** Decodes `get`, `put` and `append`. Values are strings. */
export function decodeAppendCall(invocation: Invocation, outcome: CallOutcome): AppendCall {
  const { invoke, line, completion } = invocation;
  const key = partitionOf(invocation);
  const completionLine = completion?.line ?? line;
  switch (invoke.f) {
    case "get": {
      if (outcome === "unknown") return { f: "get", key, value: "" };
      const value = completion?.event.value;
      if (typeof value !== "string") {
        throw new HistoryError(
          completionLine,
          `expected the string read in "value" or "output", found ${canonical(value)}`,
        );
      }
      return { f: "get", key, value };
    }
    case "put":
    case "append": {
      const value = argumentOf(invocation);
      if (typeof value !== "string") {
        throw new HistoryError(
          line,
          `expected a string in "value" or "input" for ${invoke.f}, found ${canonical(value)}`,
        );
      }
      return { f: invoke.f, key, value };
    }
    default:
      throw unknownFunction(invocation, "get, put or append");
  }
}
