import { QuorateError } from "./quorate-error.js";

/** The original stack of an error, and the lines added since. */
interface StackParts {
  readonly stack: string;
  /** The added caller frames. Undefined before any are added, and "" if several calls share the error. */
  readonly callers: string | undefined;
}

const stacks = new WeakMap<QuorateError, StackParts>();

/**
 * Adds the callers that wait for a failed call to the error's stack, and returns the error. The error was
 * made when something arrived or a time limit passed, where the stack does not show the caller. Call this in
 * the handler of a rejected promise, or after an `await`: from there V8 follows who awaits the outcome.
 * Nested calls may each do it.
 */
export function withCallers(error: unknown): unknown {
  if (!(error instanceof QuorateError)) return error;
  const here: { stack?: string } = {};
  Error.captureStackTrace(here, withCallers);
  // Skip the message, the function that called this one, and Node.js internals.
  const lines = here.stack?.split("\n").slice(2) ?? [];
  const now = lines.flatMap((line) => (line.includes("node:internal") ? [] : `\n${line}`)).join("");
  const { stack, callers } = stacks.get(error) ?? { stack: error.stack ?? "", callers: undefined };
  // The lines are there already if an inner call added them, or if the error was thrown where its stack shows
  // them.
  if (`${stack}${callers ?? ""}`.endsWith(now)) return error;
  // Different frames mean that several calls failed with the same error object, as when the client is closed.
  // Show no caller then.
  const added = callers === undefined ? now : "";
  stacks.set(error, { stack, callers: added });
  error.stack = `${stack}${added}`;
  return error;
}
