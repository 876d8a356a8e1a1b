import { call } from "../../arguments/call.js";
import { optionsOf } from "../../arguments/option-reader.js";
import { callOptions } from "../../arguments/parameters.js";
import { duration, durationOrZero, listener, pathSegment, upTo } from "../../arguments/readers.js";
import { bounds } from "../../bounds.js";
import type { PartitionsOptions } from "./options.js";

export const partitionsOptions = optionsOf<PartitionsOptions>({
  ...callOptions.readers,
  id: pathSegment,
  weight: upTo(bounds.partitionWeightMax),
  drainMs: durationOrZero,
  settleMs: duration,
  onFailure: listener,
  onIdle: listener,
});

/** Argument validators for the methods of `PartitionWorker`. */
export const partitionWorkerCalls = { leave: call("leave") };
