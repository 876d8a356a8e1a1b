import { argument, call, options } from "../../arguments/call.ts";
import { fieldsOf, optionsOf } from "../../arguments/option-reader.ts";
import { callOptions } from "../../arguments/parameters.ts";
import {
  callable,
  duration,
  durationOrInfinity,
  durationOrZero,
  fromZero,
  listener,
  nonEmptyText,
  oneOf,
  pathSegment,
  text,
  textsByName,
} from "../../arguments/readers.ts";
import { bounds } from "../../bounds.ts";
import { mutationOptions } from "../../kv/option-readers.ts";
import { cacheOptions, fallback } from "../cache/arguments.ts";
import type { ServiceInstance } from "./instance.ts";
import type { DiscoverOptions, InstanceUpdate, LeaveOptions, RegisterOptions } from "./options.ts";
import type { PickOptions } from "./pick.ts";

const instanceUpdate = optionsOf<InstanceUpdate>({
  metadata: textsByName(bounds.instanceMetadataMax),
  weight: fromZero,
  load: fromZero,
});
const pickOptions = optionsOf<PickOptions>({
  strategy: oneOf("round-robin", "random", "least-loaded", "rendezvous"),
  key: text,
});
const leaveOptions = optionsOf<LeaveOptions>({ drainMs: durationOrZero });
export const registerOptions = optionsOf<RegisterOptions>({
  ...mutationOptions.readers,
  ...instanceUpdate.readers,
  id: pathSegment,
  check: callable,
  checkIntervalMs: duration,
  checkTimeoutMs: duration,
  drainMs: durationOrZero,
});
/** Validates the option of `discover` and of the gRPC resolver. */
export const keepLastMs = (value: unknown): number => (value === 0 ? 0 : durationOrInfinity(value));
export const discoverOptions = optionsOf<DiscoverOptions>({ ...cacheOptions.readers, fallback, keepLastMs });

const pickedInstance = fieldsOf<Pick<ServiceInstance, "id" | "address">>({
  id: nonEmptyText,
  address: nonEmptyText,
});

/** Argument validators for the methods of `DiscoveredService`. */
export const discoveredServiceCalls = {
  pick: call("pick", options(pickOptions)),
  reportFailure: call("reportFailure", argument("instance", pickedInstance)),
  onChange: call("onChange", argument("listener", listener<readonly ServiceInstance[]>)),
};

/** Argument validators for the methods of `Registration`. */
export const registrationCalls = {
  update: call("update", argument("update", instanceUpdate), options(callOptions)),
  leave: call("leave", options(leaveOptions)),
};
