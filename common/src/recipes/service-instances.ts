// The layout of a service: every key directly below its directory is an instance.
import { parseObject } from "../json.ts";
import { parseSequentialPath } from "./lock-queues.ts";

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
  /** The instance's current load. All instances of a service must use the same unit. */
  readonly load: number;
  readonly status: InstanceStatus;
  /** Why its health check failed; present only while it is `unhealthy`. */
  readonly reason?: string;
}

/** Serializes an instance's details for storage in its key. */
export function instanceValue({ address, metadata, weight, load, status, reason }: InstanceDetails): string {
  return JSON.stringify({ address, metadata, weight, load, status, reason });
}

/**
 * Parses the value of a key directly below a service. A value that is not a JSON object is taken as the
 * address, since a script may have put it there. Undefined if there is no address.
 */
export function parseInstance(text: string): InstanceDetails | undefined {
  const { address, metadata, weight, load, status, reason } = fieldsOf(text);
  if (typeof address !== "string" || address === "") return undefined;
  const isDown = status === "down" || status === "DOWN";
  return {
    address,
    metadata: textsOf(metadata),
    weight: numberFrom(weight, 1),
    load: numberFrom(load, 0),
    status: status === "unhealthy" || status === "draining" ? status : isDown ? "unhealthy" : "up",
    ...(status === "unhealthy" && typeof reason === "string" && { reason }),
  };
}

/** The directory below which services are kept by convention. */
export const servicesRoot = "/services";

/** Whether {@link indicatesService} can be true for a key, which saves reading the values of all others. */
export function mayBeInstance(path: string, isLeased: boolean): boolean {
  if (!path.startsWith("/") || path.lastIndexOf("/") < 1 || parseSequentialPath(path) !== undefined)
    return false;
  return isLeased || path.startsWith(`${servicesRoot}/`);
}

/**
 * Guesses whether a key is a service instance. Any directory can be a service, so listing all services relies
 * on a heuristic: the key is under `/services`, or it has a lease and its value looks like an address.
 */
export function indicatesService(path: string, isLeased: boolean, text: string): boolean {
  if (!mayBeInstance(path, isLeased)) return false;
  const address = parseInstance(text)?.address;
  if (address === undefined) return false;
  if (path.startsWith(`${servicesRoot}/`)) return true;
  return "address" in parseObject(text) || /^(?:\w+:\/\/\S+|\S+:\d{1,5})$/.test(address);
}

function fieldsOf(text: string): { readonly [Field in keyof InstanceDetails]?: unknown } {
  try {
    const value: unknown = JSON.parse(text);
    if (typeof value === "object" && value !== null) return value;
  } catch {
    // Not JSON.
  }
  return { address: text.trim() };
}

function textsOf(value: unknown): Readonly<Record<string, string>> {
  if (typeof value !== "object" || value === null) return {};
  if (hasOnlyTexts(value)) return value;
  return Object.fromEntries(
    Object.entries(value).filter((field): field is [string, string] => typeof field[1] === "string"),
  );
}

function hasOnlyTexts(value: object): value is Record<string, string> {
  return !Array.isArray(value) && Object.values(value).every((field) => typeof field === "string");
}

function numberFrom(value: unknown, otherwise: number): number {
  return typeof value === "number" && value >= 0 ? value : otherwise;
}
