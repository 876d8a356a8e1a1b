import { QuorateError } from "./quorate-error.ts";

/** The original stack of an error, and the lines added since. */
interface StackParts {
  readonly stack: string;
  /** The added caller frames. Undefined before any are added, and "" if several calls share the error. */
  readonly callers: string | undefined;
}

const stacks = new WeakMap<QuorateError, StackParts>();

/**
 * Appends the async callers to the error's stack trace, and returns the error. Errors created in I/O or timer
 * callbacks would otherwise not show the application's call site. Call this in a rejection handler or after
 * an `await`, where V8 can build an async stack trace. Nested calls may each call it.
 */
export function withCallers(error: unknown): unknown {
  if (!(error instanceof QuorateError)) return error;
  const here: { stack?: string } = {};
  Error.captureStackTrace(here, withCallers);
  // Skip the message, the function that called this one, and Node.js internals.
  const lines = here.stack?.split("\n").slice(2) ?? [];
  const now = lines.flatMap((line) => (line.includes("node:internal") ? [] : `\n${line}`)).join("");
  const { stack, callers } = stacks.get(error) ?? { stack: error.stack ?? "", callers: undefined };
  // Skip the frames if the stack already has them, either originally or because a nested call added them.
  if (`${stack}${callers ?? ""}`.endsWith(now)) return error;
  // Different frames mean that several calls failed with the same error object, as when the client is closed.
  // Show no caller then.
  const added = callers === undefined ? now : "";
  stacks.set(error, { stack, callers: added });
  error.stack = `${stack}${added}`;
  return error;
}

/** Replaces an error's message, also in its stack trace. */
export function reword(error: QuorateError, message: string): void {
  const reworded = (stack = ""): string => stack.replace(error.message, () => message);
  const parts = stacks.get(error);
  if (parts !== undefined) stacks.set(error, { ...parts, stack: reworded(parts.stack) });
  error.stack = reworded(error.stack);
  error.message = message;
}
