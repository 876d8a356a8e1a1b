import type { MutationOptions } from "../../kv/options.ts";
import type { CacheOptions, FallbackOptions } from "../cache/cache-options.ts";
import type { Check } from "./health-check.ts";

/** The details that an instance can change while it is registered. */
export interface InstanceUpdate {
  /** Metadata for its clients, as strings, such as a version or a zone. Default: none. */
  readonly metadata?: Readonly<Record<string, string>> | undefined;
  /** Its weight relative to the other instances. Default 1. */
  readonly weight?: number | undefined;
  /**
   * The instance's current load, used by the `least-loaded` strategy. All instances must use the same unit.
   * Default 0.
   */
  readonly load?: number | undefined;
}

/**
 * Options of `register`. `timeoutMs` and `signal` bound the call, not the registration. An explicit `fence`
 * also applies to its later writes, and the registration ends when one of them is rejected.
 */
export interface RegisterOptions extends MutationOptions, InstanceUpdate {
  /**
   * An ID that is unique among the service's instances, without "/". If an ID is registered twice, the later
   * registration replaces the earlier one. Default: a random ID.
   */
  readonly id?: string | undefined;
  /** A health check. While it fails or returns false, the instance is not picked. Default: always healthy. */
  readonly check?: Check | undefined;
  /** Milliseconds from the end of one check to the start of the next. Default 5,000. */
  readonly checkIntervalMs?: number | undefined;
  /** Milliseconds after which a check counts as failed. Default 2,000. */
  readonly checkTimeoutMs?: number | undefined;
  /**
   * How long `leave` keeps serving callers that have already picked the instance, in milliseconds. Default 0.
   */
  readonly drainMs?: number | undefined;
}

/** Options of `leave`. */
export interface LeaveOptions {
  /** Overrides the `drainMs` that was passed to `register`. */
  readonly drainMs?: number | undefined;
}

/** Options of `discover`. */
export interface DiscoverOptions extends CacheOptions, FallbackOptions {
  /**
   * While no instance is up, `pick` uses those whose registration expired within this many milliseconds: they
   * may only have lost contact with the cluster. It never uses one that left or was unhealthy. Another
   * service may have got the address of one that crashed. Default 0.
   */
  readonly keepLastMs?: number | undefined;
}
