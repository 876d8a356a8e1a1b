import { type InstanceDetails, parseInstance } from "#common/recipes/service-instances";
import type { Entry } from "../../kv/entry.ts";

export { type InstanceDetails, type InstanceStatus, instanceValue } from "#common/recipes/service-instances";

/** One running instance of a service, as its callers see it. */
export interface ServiceInstance extends InstanceDetails {
  /** Unique among the instances of the service: the last part of its key's path. */
  readonly id: string;
}

/** Extracts the instance ID from the path of its key. */
export function idOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/** Parses a service instance from its entry. Returns undefined if the entry has no address. */
export function instanceFrom(entry: Entry): ServiceInstance | undefined {
  const details = parseInstance(entry.text());
  return details && { id: idOf(entry.path), ...details };
}
