import type { CallOptions } from "../../process/call-options.js";
import type { Check } from "./health-check.js";

/** The details that an instance can change while it is registered. */
export interface InstanceUpdate {
  /** Anything that its callers want to know, as text: a version, a zone. Default nothing. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
  /** Its share of the work, compared with that of the others. Default 1. */
  readonly weight?: number | undefined;
  /** How busy it is, in a unit that all instances share, for the strategy `least-loaded`. Default 0. */
  readonly load?: number | undefined;
}

/** Options of `register`. `timeoutMs` and `signal` bound the call, not the registration. */
export interface RegisterOptions extends CallOptions, InstanceUpdate {
  /**
   * Unique among the instances of the service, without "/". If an id is registered twice, the later
   * registration takes it over. Default a random one: give one only if it means something to people.
   */
  readonly id?: string | undefined;
  /**
   * Checks the service's health; while it fails or returns false, the instance is not picked. Default always
   * healthy.
   */
  readonly check?: Check | undefined;
  /** From the end of one check to the next, in milliseconds. Default 5,000. */
  readonly checkIntervalMs?: number | undefined;
  /** How long a check may take before it has failed, in milliseconds. Default 2,000. */
  readonly checkTimeoutMs?: number | undefined;
  /**
   * How long `leave` keeps serving callers that have already picked the instance, in milliseconds. Default 0.
   */
  readonly drainMs?: number | undefined;
}

/** Options of `leave`. */
export interface LeaveOptions {
  /** Overrides that of `register`. */
  readonly drainMs?: number | undefined;
}
