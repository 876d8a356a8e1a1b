import { argument, call, options } from "../../arguments/call.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { callOptions } from "../../arguments/parameters.ts";
import { durationOrInfinity, listener, optional, textValue, wholeNumber } from "../../arguments/readers.ts";
import { mutationOptions } from "../../kv/option-readers.ts";
import { fallback } from "../cache/arguments.ts";
import type { ConfigOptions, PublishOptions } from "./config-options.ts";
import { documentValues, jsonSchema } from "./schema-reader.ts";

export const configOptions = optionsOf<ConfigOptions>({
  unservedTimeoutMs: durationOrInfinity,
  ...callOptions.readers,
  fallback,
});
const publishOptions = optionsOf<PublishOptions>({
  ...mutationOptions.readers,
  ifRevision: wholeNumber,
  note: textValue,
});

/** Argument validators for the methods of `Config`. */
export const configCalls = {
  onChange: call("config.onChange", argument("listener", listener<unknown>)),
  onProblem: call("config.onProblem", argument("listener", listener<unknown>)),
  publish: call("config.publish", argument("documents", documentValues), options(publishOptions)),
  keepSchema: call("config.keepSchema", argument("schema", optional(jsonSchema)), options(mutationOptions)),
  versions: call("config.versions"),
  diff: call("config.diff", argument("from", wholeNumber), argument("to", optional(wholeNumber))),
  rollback: call("config.rollback", argument("revision", wholeNumber), options(publishOptions)),
};
