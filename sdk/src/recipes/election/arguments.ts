import { argument, call, options } from "../../arguments/call.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { callOptions } from "../../arguments/parameters.ts";
import { abortSignal, durationOrInfinity, textValue } from "../../arguments/readers.ts";
import type { ObserveOptions } from "./observe.ts";

export const observeOptions = optionsOf<ObserveOptions>({
  signal: abortSignal,
  unservedTimeoutMs: durationOrInfinity,
});

/** Argument validators for the methods of `Leadership`. */
export const leadershipCalls = {
  proclaim: call("proclaim", argument("value", textValue), options(callOptions)),
  resign: call("resign"),
};
