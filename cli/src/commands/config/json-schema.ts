import { compileSchema, formatIssue, type SchemaValidator } from "#common/recipes/config-schema";
import type { JsonSchema } from "#sdk";
import type { Options } from "../../arguments/option.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { readInputFile } from "../../files/read-input.ts";
import { textIn } from "../../files/text.ts";
import type { Terminal } from "../../terminal.ts";
import { parseDocument } from "./documents.ts";

/** The option for validating documents. */
export const schemaOptions = {
  schema: {
    type: "string",
    value: "FILE",
    completes: "file",
    describe: "JSON Schema file, in JSON or YAML, for the object that maps names to documents",
  },
} as const satisfies Options;

/**
 * Builds a validator from a JSON Schema file (draft 7 or 2020-12; `format` is ignored). Without a file, the
 * validator accepts everything.
 *
 * @throws CommandFailure (usage) when the file cannot be read or is not a JSON Schema.
 */
export async function readSchema(file: string | undefined, terminal: Terminal): Promise<SchemaValidator> {
  return file === undefined
    ? () => []
    : checkOf(await schemaIn(file, "--schema", terminal), `--schema: ${file}`);
}

/**
 * Reads a JSON Schema file without validating the schema. `what` names the argument in error messages.
 *
 * @throws CommandFailure (usage) when the file cannot be read or does not contain an object.
 */
export async function schemaIn(file: string, what: string, terminal: Terminal): Promise<JsonSchema> {
  const text = textIn(await readInputFile(file, what), `${what}: ${file}`);
  const schema = await parseDocument(`${what}: ${file}`, text, (line) => terminal.error(line));
  if (typeof schema === "object" && schema !== null) return Object.fromEntries(Object.entries(schema));
  throw new CommandFailure(exitCode.usage, `${what}: ${file} is not a JSON Schema: it is not an object`);
}

/**
 * Builds a validator from a JSON Schema. @throws CommandFailure (usage), prefixed with `what`, when the
 * schema is invalid.
 */
export async function checkOf(schema: JsonSchema, what: string): Promise<SchemaValidator> {
  try {
    return await compileSchema(schema);
  } catch (cause) {
    const reason = cause instanceof Error ? cause.message : String(cause);
    throw new CommandFailure(exitCode.usage, `${what} is not a valid JSON Schema: ${reason}`, { cause });
  }
}

/** @throws CommandFailure when the documents fail validation. */
export function assertValid(
  path: string,
  check: SchemaValidator,
  documents: Readonly<Record<string, unknown>>,
): void {
  const problems = check(documents).map(formatIssue);
  if (problems.length === 0) return;
  throw new CommandFailure(exitCode.failed, `${path} does not match the schema: ${problems.join("; ")}`);
}
