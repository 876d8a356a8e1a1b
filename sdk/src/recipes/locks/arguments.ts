import { argument, call } from "../../arguments/call.js";
import { queueKey } from "../../arguments/parameters.js";
import { listOf, type Reader } from "../../arguments/readers.js";
import { Refusal } from "../../arguments/refusal.js";
import { bounds } from "../../bounds.js";
import { ownership } from "../../kv/option-readers.js";

/** Validates a list of distinct lock keys. Acquiring the same key twice would deadlock. */
export const distinctKeys: Reader<string[]> = (given) => {
  const keys = listOf(queueKey, bounds.lockedKeysMax)(given);
  if (keys.length === 0) throw new Refusal("expected at least one key, got none");
  const twice = keys.find((each, index) => keys.indexOf(each) < index);
  if (twice === undefined) return keys;
  throw new Refusal(`expected each key once, got ${JSON.stringify(twice)} twice`);
};

const anything: Reader<unknown> = (given) => given;

/** Argument validators for `fenceGate`. */
export const fenceGateCalls = {
  check: call("fenceGate.check", argument("ownership", ownership), argument("rows", listOf(anything, 1))),
};

/** Argument validators for the methods of `Lock`. */
export const lockCalls = { release: call("release") };
