import { call } from "../../arguments/call.ts";
import { optionsOf } from "../../arguments/option-reader.ts";
import { callOptions } from "../../arguments/parameters.ts";
import { duration, durationOrZero, listener, pathSegment, upTo } from "../../arguments/readers.ts";
import { bounds } from "../../bounds.ts";
import type { PartitionsOptions } from "./options.ts";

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
