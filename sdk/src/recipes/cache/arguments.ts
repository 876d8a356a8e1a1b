import { unexpected } from "../../arguments/bad-argument.ts";
import { argument, call, options } from "../../arguments/call.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { callOptions, path } from "../../arguments/parameters.ts";
import {
  durationOrInfinity,
  listener,
  positiveNumber,
  syncCallable,
  wholeNumber,
} from "../../arguments/readers.ts";
import type { CacheOptions } from "./cache-options.ts";
import type { CacheUpdate } from "./cache-update.ts";

export const cacheOptions = optionsOf<CacheOptions>({
  entriesMax: positiveNumber,
  bytesMax: positiveNumber,
  unservedTimeoutMs: durationOrInfinity,
  ...callOptions.readers,
});

/** Validates the option `fallback`, which can be longer than any value. */
export function fallback(value: unknown): string {
  if (typeof value === "string") return value;
  throw unexpected("a string from `snapshot`", value);
}

/** Argument validators for the methods of `Cache`. */
export const cacheCalls = {
  get: call("cache.get", path),
  entries: call("cache.entries"),
  index: call("cache.index", argument("keysOf", syncCallable)),
  onChange: call("cache.onChange", argument("listener", listener<CacheUpdate>)),
  reach: call("cache.reach", argument("revision", wholeNumber), options(callOptions)),
};
