// Only code that handles feature flags may load this module: flagd is an optional dependency of the SDK.
import { MemoryStorage } from "@openfeature/flagd-core";

const ignore = (): void => undefined;
const quiet = { error: ignore, warn: ignore, info: ignore, debug: ignore };

/**
 * Creates a flag store that interprets rules. Compiling them would let anyone who can write flags run code in
 * every process that reads them.
 */
export function flagStorage(): MemoryStorage {
  return new MemoryStorage(quiet, { disableDynamicCodeGeneration: true });
}

/** Returns why a provider would not use this document, or undefined if it is valid. */
export function flagsProblem(document: unknown): string | undefined {
  if (!("flags" in Object(document))) {
    return "it has no `flags`: this document must be a whole flagd file, as in `quorate config set PATH flags - < FILE`";
  }
  try {
    flagStorage().setConfigurations(JSON.stringify(document, withFullVersions), true);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

/** Whether a document is evidence that providers read it, so that only another valid one may replace it. */
export function hasValidFlags(document: unknown): boolean {
  return Object.keys(Object(Object(document).flags)).length > 0 && flagsProblem(document) === undefined;
}

/** flagd evaluates versions such as "v1.0.0" and "1.1", but its JSON Schema accepts only the full form. */
function withFullVersions(name: string, value: unknown): unknown {
  if (name !== "sem_ver" || !Array.isArray(value)) return value;
  return value.map((operand: unknown) =>
    typeof operand === "object"
      ? operand
      : String(operand)
          .replace(/^v/i, "")
          .replace(/^\d+$/, "$&.0")
          .replace(/^\d+\.\d+$/, "$&.0"),
  );
}
