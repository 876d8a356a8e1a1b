import { propertyOf } from "../../errors/property.ts";
import { lockOptions } from "../ownership/arguments.ts";

/** Whether a lock excludes all other holders, or only exclusive ones. */
export type WebLockMode = "exclusive" | "shared";

/** Options of `LockManager.request`. */
export interface WebLockOptions {
  /** Default `exclusive`. */
  readonly mode?: WebLockMode | undefined;
  /** Call the callback with null instead of waiting. Default false. */
  readonly ifAvailable?: boolean | undefined;
  /** Not supported, because no request can overtake others in a queue. Default false. */
  readonly steal?: boolean | undefined;
  /** Cancels the wait: the request rejects with the signal's reason. It is ignored after the grant. */
  readonly signal?: AbortSignal | undefined;
}

/** Converts and validates the arguments by the standard's rules and with its errors, not with the SDK's. */
export function readRequest(given: readonly unknown[]) {
  const name = `${given[0]}`;
  const [options, callback] = given.length > 2 ? given.slice(1) : [undefined, given[1]];
  if (options !== undefined && options !== null && Object(options) !== options) {
    throw new TypeError("request: options: expected an object");
  }
  const ifAvailable = Boolean(propertyOf(options, "ifAvailable"));
  const givenMode = propertyOf(options, "mode");
  const mode = givenMode === undefined ? "exclusive" : `${givenMode}`;
  const signal = propertyOf(options, "signal");
  if (mode !== "exclusive" && mode !== "shared") {
    throw new TypeError('request: options.mode: expected "exclusive" or "shared"');
  }
  if (signal !== undefined && !(signal instanceof AbortSignal)) {
    throw new TypeError("request: options.signal: expected an AbortSignal");
  }
  if (typeof callback !== "function")
    throw new TypeError("request: expected a function as the last argument");
  if (name.startsWith("-")) throw notSupported('names that begin with "-" are reserved');
  if (propertyOf(options, "steal")) {
    throw notSupported("a cluster cannot steal a lock; use requestRelease, or `quorate unlock`");
  }
  if (ifAvailable && signal !== undefined) throw notSupported("pass either ifAvailable or signal, not both");
  rejectLockOptions(options);
  signal?.throwIfAborted();
  return { name, mode, ifAvailable, signal, callback } as const;
}

/** The standard ignores unknown options, but a caller would rely on those that the SDK's other locks have. */
function rejectLockOptions(options: unknown): void {
  for (const name of Object.keys(lockOptions.readers)) {
    if (name === "signal" || propertyOf(options, name) === undefined) continue;
    throw notSupported(
      `a Web Lock has no option \`${name}\`; use withLock, or limit the wait with signal: AbortSignal.timeout(ms)`,
    );
  }
}

/** The standard's error for a request that cannot be carried out. */
export function notSupported(why: string): DOMException {
  return new DOMException(`request: ${why}`, "NotSupportedError");
}
