import { hostAndPort } from "#common/address";
import { unexpected } from "../arguments/bad-argument.ts";
import { argument, call, options } from "../arguments/call.ts";
import { optionsOf } from "../arguments/option-reader.ts";
import { type Reader, text } from "../arguments/readers.ts";
import type { Quorate } from "../client/quorate.ts";
import { isFinal } from "../errors/classification.ts";
import { onAbort } from "../process/abort-listeners.ts";
import { pause, pauseUnlessAborted } from "../process/retry.ts";
import { keepLastMs } from "../recipes/discovery/arguments.ts";
import type { DiscoveredService } from "../recipes/discovery/discovered-service.ts";
import { serviceConfigFor } from "./grpc-balancing.ts";

/**
 * The required part of the `experimental` export of `@grpc/grpc-js` 1.14 or newer. The caller passes it in
 * because the application may use a different copy of grpc-js than the SDK, and each copy has its own
 * resolvers.
 */
export interface GrpcExperimental {
  /** Registers the class that resolves the targets of a scheme. */
  registerResolver(scheme: string, resolver: ResolverClass): void;
  /** Converts an error to the status that resolvers report. */
  statusOrFromError(error: { readonly code: number; readonly details: string }): object;
}

interface ResolverClass {
  new (target: Target, listener: Listener["onResult"], channelOptions: object): Resolver;
  getDefaultAuthority(target: Target): string;
}

interface Target {
  readonly path: string;
}

/** Declared as a method, so that TypeScript accepts gRPC's more specific parameter types. */
interface Listener {
  onResult(endpoints: object, attributes: object, serviceConfig: object | null, note: string): boolean;
}

interface Resolver {
  updateResolution(): void;
  destroy(): void;
}

/** Options of `registerResolver`. */
export interface ResolverOptions {
  /**
   * The path below which services are registered. With the default, "/services", `quorate:///orders` resolves
   * to `/services/orders`.
   */
  readonly root?: string | undefined;
  /**
   * While no instance is up, calls go to those whose registration expired within this many milliseconds, as
   * with `discover`. Another service may have got such an address. Default 0.
   */
  readonly keepLastMs?: number | undefined;
}

/** gRPC's status code UNAVAILABLE. */
const unavailable = 14;
/** How long an attempt waits for a reachable node before the failure is reported to the channel. */
const UNSERVED_TIMEOUT_MS = 5_000;
/** The retry delay, in milliseconds. */
const RETRY_MS = 1_000;
/**
 * How long calls on a channel that was idle wait for the cluster, before they use the earlier instances.
 * Those may be gone, so the wait is short only if the client knows that it has lost its connection.
 */
const WAKE_TIMEOUT_MS = { usual: 2_000, disconnected: 500 };
/**
 * How long changes are collected into one update, for each instance and at most. gRPC rebuilds its balancer
 * for each update, at a cost that grows with the number of instances.
 */
const COMBINE_MS = { perInstance: 1, max: 1_000 };

const experimental: Reader<GrpcExperimental> = (value) => {
  if (isExperimental(value)) return value;
  throw unexpected("`experimental` of @grpc/grpc-js, 1.14 or newer", value);
};

function isExperimental(value: unknown): value is GrpcExperimental {
  return has(value, "registerResolver") && has(value, "statusOrFromError");
}

type Discoverer = Pick<Quorate, "discover"> & Partial<Pick<Quorate, "state">>;

const client: Reader<Discoverer> = (value) => {
  if (isDiscoverer(value)) return value;
  throw unexpected("a client returned by `connect`", value);
};

function isDiscoverer(value: unknown): value is Discoverer {
  return has(value, "discover");
}

function has(value: unknown, method: string): boolean {
  return typeof value === "object" && value !== null && typeof Reflect.get(value, method) === "function";
}

const registerCall = call(
  "registerResolver",
  argument("grpc", experimental),
  argument("quorate", client),
  options(optionsOf<ResolverOptions>({ root: text, keepLastMs })),
);

/**
 * Registers a gRPC resolver that finds and follows the instances of a service by name, for example
 * `quorate:///orders`. A channel connects to every available instance, and uses them round-robin. A
 * `loadBalancingConfig` in the channel's own `grpc.service_config` overrides this.
 * Call this once, before the first channel is created, and keep the client open. To change the options of
 * `discover`, pass an object with your own `discover` function instead of the client. An instance's address
 * must be "host:port". Throws InvalidArgument.
 *
 * @example
 * import { Client, credentials, experimental } from "@grpc/grpc-js";
 * registerResolver(experimental, quorate);
 * const orders = new Client("quorate:///orders", credentials.createInsecure());
 */
export function registerResolver(
  ...args: [grpc: GrpcExperimental, quorate: Discoverer, options?: ResolverOptions]
): void {
  const [grpc, quorate, { root = "/services", keepLastMs = 0 }] = registerCall(...args);
  const parent = root.replace(/\/+$/, "");
  grpc.registerResolver(
    "quorate",
    class extends ServiceResolver {
      constructor({ path }: Target, onResult: Listener["onResult"], channelOptions: object) {
        const config = serviceConfigFor(Reflect.get(channelOptions, "grpc.service_config"));
        super(grpc, quorate, keepLastMs, `${parent}/${path.replace(/^\/+/, "")}`, (endpoints, note) => {
          onResult(endpoints, {}, config === undefined ? null : { ok: true, value: config }, note);
        });
      }

      /** The authority sent to servers: as a host name, it must not contain "/". */
      static getDefaultAuthority({ path }: Target): string {
        return encodeURIComponent(path.slice(path.lastIndexOf("/") + 1));
      }
    },
  );
}

/**
 * Reports a service's instances to a channel. Invariant: every change is pushed, so the channel's
 * re-resolution after a connection failure needs no action. The listener is never called synchronously from
 * the channel's call, or after `destroy`.
 */
class ServiceResolver implements Resolver {
  readonly #grpc: GrpcExperimental;
  readonly #quorate: Discoverer;
  readonly #keepLastMs: number;
  readonly #service: string;
  readonly #report: (endpoints: object, note: string) => void;
  #following: AbortController | undefined;
  #onResult: string | undefined;
  /** The last instances. They outlive `destroy`, which gRPC also calls when a channel becomes idle. */
  #snapshot: string | undefined;

  constructor(
    grpc: GrpcExperimental,
    quorate: Discoverer,
    keepLastMs: number,
    service: string,
    report: (endpoints: object, note: string) => void,
  ) {
    this.#grpc = grpc;
    this.#quorate = quorate;
    this.#keepLastMs = keepLastMs;
    this.#service = service;
    this.#report = report;
  }

  updateResolution(): void {
    if (this.#following !== undefined) return;
    this.#following = new AbortController();
    this.#onResult = undefined;
    void this.#follow(this.#following.signal);
  }

  destroy(): void {
    this.#following?.abort();
    this.#following = undefined;
  }

  async #follow(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const { state = "connected" } = this.#quorate;
      const wakeMs = state === "connected" ? WAKE_TIMEOUT_MS.usual : WAKE_TIMEOUT_MS.disconnected;
      try {
        const service = await this.#quorate.discover(this.#service, {
          signal,
          keepLastMs: this.#keepLastMs,
          unservedTimeoutMs: this.#snapshot === undefined ? UNSERVED_TIMEOUT_MS : wakeMs,
          ...(this.#snapshot !== undefined && { fallback: this.#snapshot }),
        });
        // Reading the instances throws once the service is closed.
        while (!signal.aborted) {
          this.#reportInstances(service);
          const combineMs = Math.min(service.instances.length * COMBINE_MS.perInstance, COMBINE_MS.max);
          await nextChange(service);
          await pauseUnlessAborted(combineMs, service.signal);
        }
        return;
      } catch (error) {
        if (signal.aborted) return;
        this.#reportError(String(error));
        if (isFinal(error)) {
          // Stop retrying. Discovery restarts when gRPC next requests name resolution.
          this.#following = undefined;
          return;
        }
      }
      await pause(RETRY_MS);
    }
  }

  /**
   * Reports the addresses of available instances to the channel. Skips unchanged lists, because each update
   * resets the channel's load balancing.
   */
  #reportInstances({ available, snapshot }: DiscoveredService): void {
    this.#snapshot = available.length > 0 ? snapshot : undefined;
    const endpoints = available.flatMap(({ address }) => endpointOf(address));
    const onResult = JSON.stringify(endpoints);
    if (onResult === this.#onResult) return;
    this.#onResult = onResult;
    this.#report({ ok: true, value: endpoints }, "");
    // Without an address, the channel's calls would wait for their deadlines.
    if (endpoints.length === 0) this.#reportError("no instance is up");
  }

  /**
   * Reports a resolution error to the channel. Calls then fail, unless the channel still has an instance from
   * an earlier resolution.
   */
  #reportError(why: string): void {
    const details = `${this.#service}: ${why}`;
    this.#report(this.#grpc.statusOrFromError({ code: unavailable, details }), details);
  }
}

/** Resolves when the available instances may have changed, or the service is closed. */
function nextChange(service: DiscoveredService): Promise<void> {
  // The instances that `keepLastMs` retains expire without a notification.
  const mayExpire = service.available.length > 0 && !service.instances.some(({ status }) => status === "up");
  return new Promise((resolve) => {
    const end = (): void => {
      clearTimeout(timer);
      for (const forget of subscriptions) forget();
      resolve();
    };
    const timer = mayExpire ? setTimeout(end, RETRY_MS) : undefined;
    const subscriptions = [service.onChange(end), onAbort(service.signal, end)];
  });
}

/** Converts "host:port" to a gRPC endpoint. Addresses in any other format are skipped. */
function endpointOf(address: string): { readonly addresses: readonly object[] }[] {
  const parts = hostAndPort(address);
  return parts === undefined ? [] : [{ addresses: [parts] }];
}
