import { argument, call, options } from "../../arguments/call.js";
import { optionsOf } from "../../arguments/option-reader.js";
import { callOptions, path } from "../../arguments/parameters.js";
import {
  abortSignal,
  callableAtOnce,
  durationOrInfinity,
  listener,
  positiveNumber,
  wholeNumber,
} from "../../arguments/readers.js";
import type { CacheOptions } from "./cache-options.js";
import type { CacheUpdate } from "./cache-update.js";

export const cacheOptions = optionsOf<CacheOptions>({
  entriesMax: positiveNumber,
  bytesMax: positiveNumber,
  unservedTimeoutMs: durationOrInfinity,
  signal: abortSignal,
});

/** Argument validators for the methods of `Cache`. */
export const cacheCalls = {
  get: call("cache.get", path),
  entries: call("cache.entries"),
  index: call("cache.index", argument("keysOf", callableAtOnce)),
  onChange: call("cache.onChange", argument("listener", listener<CacheUpdate>)),
  reach: call("cache.reach", argument("revision", wholeNumber), options(callOptions)),
};
