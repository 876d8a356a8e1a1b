import { argument, call, options } from "../../arguments/call.js";
import { optionsOf } from "../../arguments/option-reader.js";
import { callOptions } from "../../arguments/parameters.js";
import { abortSignal, durationOrInfinity, textValue } from "../../arguments/readers.js";
import type { ObserveOptions } from "./observe.js";

export const observeOptions = optionsOf<ObserveOptions>({
  signal: abortSignal,
  unservedTimeoutMs: durationOrInfinity,
});

/** Argument validators for the methods of `Leadership`. */
export const leadershipCalls = {
  proclaim: call("proclaim", argument("value", textValue), options(callOptions)),
  resign: call("resign"),
};
