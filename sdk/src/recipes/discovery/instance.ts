import type { Entry } from "../../kv/entry.js";

/** The status of an instance. Only instances that are `up` are picked. */
export type InstanceStatus = "up" | "unhealthy" | "draining";

/** The details that an instance publishes. */
export interface InstanceDetails {
  /** Its address: "host:port", or any other string that its clients understand. */
  readonly address: string;
  /** Metadata for its clients, such as a version or a zone. */
  readonly metadata: Readonly<Record<string, string>>;
  /** Its weight relative to the other instances. */
  readonly weight: number;
  /** How busy it is, in a unit that all instances of the service share. */
  readonly load: number;
  readonly status: InstanceStatus;
}

/** One running instance of a service, as its callers see it. */
export interface ServiceInstance extends InstanceDetails {
  /** Unique among the instances of the service: the last part of its key's path. */
  readonly id: string;
}

/** The value of an instance's key. */
export function instanceValue({ address, metadata, weight, load, status }: InstanceDetails): string {
  return JSON.stringify({ address, metadata, weight, load, status });
}

/** The id of the instance with that key. */
export function idOf(path: string): string {
  return path.slice(path.lastIndexOf("/") + 1);
}

/**
 * The instance described by an entry directly below a service. A value that is not a JSON object is taken as
 * the address, since a script may have put it there. Undefined if there is no address.
 */
export function instanceFrom(entry: Entry): ServiceInstance | undefined {
  const id = idOf(entry.path);
  const told = fieldsOf(entry.text());
  const address = told.get("address");
  if (typeof address !== "string" || address === "") return undefined;
  const status = told.get("status");
  return {
    id,
    address,
    metadata: textsOf(told.get("metadata")),
    weight: numberFrom(told.get("weight"), 1),
    load: numberFrom(told.get("load"), 0),
    status: status === "unhealthy" || status === "draining" ? status : "up",
  };
}

function fieldsOf(text: string): ReadonlyMap<string, unknown> {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object" && value !== null) return new Map(Object.entries(value));
  } catch {
    // Not JSON.
  }
  return new Map([["address", text.trim()]]);
}

function textsOf(value: unknown): Readonly<Record<string, string>> {
  if (typeof value !== "object" || value === null) return {};
  return Object.fromEntries(
    Object.entries(value).filter((field): field is [string, string] => typeof field[1] === "string"),
  );
}

function numberFrom(value: unknown, otherwise: number): number {
  return typeof value === "number" && value >= 0 ? value : otherwise;
}
