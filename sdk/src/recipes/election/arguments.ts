import { argument, call } from "../../arguments/call.js";
import { optionsOf } from "../../arguments/option-reader.js";
import { abortSignal, durationOrInfinity, textValue } from "../../arguments/readers.js";
import type { ObserveOptions } from "./observe.js";

export const observeOptions = optionsOf<ObserveOptions>({
  signal: abortSignal,
  unservedTimeoutMs: durationOrInfinity,
});

/** Argument validators for the methods of `Leadership`. */
export const leadershipCalls = {
  proclaim: call("proclaim", argument("value", textValue)),
  resign: call("resign"),
};
