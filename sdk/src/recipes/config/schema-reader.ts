import type { StandardSchemaV1 } from "@standard-schema/spec";
import { configBounds, documentNamePattern } from "#common/recipes/configurations";
import { BadArgument, unexpected } from "../../arguments/bad-argument.ts";
import { optional, readAt } from "../../arguments/readers.ts";
import type { JsonSchema } from "./schemas.ts";

/** Returns a copy of the caller's object. */
function namedValues(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== "object" || value === null || Array.isArray(value)) {
    throw unexpected("an object that maps names to documents", value);
  }
  return { ...value };
}

/** Validates a JSON Schema, and returns it after a round trip through JSON. */
export function jsonSchema(value: unknown): JsonSchema {
  const written = typeof value === "object" && value !== null ? asWritten(value) : undefined;
  if (typeof written !== "object" || written === null || Array.isArray(written)) {
    throw unexpected("a JSON Schema object", value);
  }
  return { ...written };
}

/**
 * Validates documents by name, and returns them after a round trip through JSON. An undefined document is to
 * be deleted.
 */
export function documentValues(value: unknown): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(namedValues(value)).map(([name, each]) => [
      name,
      readAt(optional(asWritten), each, `.${name}`),
    ]),
  );
}

/** Throws a BadArgument for a value that JSON cannot represent. */
function asWritten(value: unknown): unknown {
  try {
    return JSON.parse(JSON.stringify(value));
  } catch {
    throw new BadArgument("cannot be serialized as JSON");
  }
}

/** Validates a map from document names to schemas. */
export function schemas(value: unknown): Readonly<Record<string, StandardSchemaV1>> {
  const named = Object.entries(namedValues(value));
  if (named.length === 0) throw new BadArgument("expected at least one document");
  if (named.length > configBounds.documentsMax) {
    throw new BadArgument(`too many documents: ${named.length} (at most ${configBounds.documentsMax})`);
  }
  return Object.fromEntries(
    named.map(([name, each]) => {
      if (documentNamePattern.test(name)) return [name, readAt(schema, each, `.${name}`)];
      throw new BadArgument(
        `expected names of up to 64 letters, digits, "_" and "-", got ${JSON.stringify(name.slice(0, 70))}`,
      );
    }),
  );
}

function schema(value: unknown): StandardSchemaV1 {
  if (isSchema(value)) return value;
  throw unexpected(
    "a Standard Schema (with the `~standard` property), such as one from zod, valibot or arktype",
    value,
  );
}

/** Schemas of some libraries are functions. */
function isSchema(value: unknown): value is StandardSchemaV1 {
  if ((typeof value !== "object" && typeof value !== "function") || value === null) return false;
  const standard: unknown = Reflect.get(value, "~standard");
  return (
    typeof standard === "object" &&
    standard !== null &&
    "validate" in standard &&
    typeof standard.validate === "function"
  );
}
