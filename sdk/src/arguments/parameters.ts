import type { CallOptions } from "../process/call-options.ts";
import { BadArgument } from "./bad-argument.ts";
import { argument } from "./call.ts";
import { optionsOf } from "./option-reader.ts";
import { abortSignal, absolutePath, bytesOrText, callable, type Reader, timeout } from "./readers.ts";

// Parameters shared by several modules. Each module defines its other parameters in its own `arguments.ts`.

/** Validates the options common to all asynchronous calls. */
export const callOptions = optionsOf<CallOptions>({ timeoutMs: timeout, signal: abortSignal });

/**
 * Validates the path of a lock, semaphore or election. The root is rejected, because a fence cannot refer to
 * it.
 */
export const queueKey: Reader<string> = (given) => {
  const key = absolutePath(given);
  if (key === "/") throw new BadArgument('expected a path below the root, such as "/locks/a", got "/"');
  return key;
};

export const path = argument("path", absolutePath);
export const key = argument("key", queueKey);
export const value = argument("value", bytesOrText);
export const work = argument("work", callable);
