import type { StandardSchemaV1 } from "@standard-schema/spec";
import { formatIssue } from "#common/recipes/config-schema";
import type { DocumentIssue } from "../../errors/quorate-error.ts";

/** The schema of each document of a configuration, by name: from zod, valibot, arktype and others. */
export type Schemas = Readonly<Record<string, StandardSchemaV1>>;

/** A JSON Schema (draft 7 or 2020-12) for an object that maps names to documents. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/** The validated documents, with the output types of their schemas. */
export type Documents<Of extends Schemas> = {
  readonly [Name in keyof Of]: StandardSchemaV1.InferOutput<Of[Name]>;
};

/** Documents to publish: some or all of them, undefined for those to delete. */
export type PublishedDocuments<Of extends Schemas> = {
  readonly [Name in keyof Of]?: StandardSchemaV1.InferInput<Of[Name]> | undefined;
};

/** The result of validation. */
export type Validated<Of extends Schemas> =
  | { readonly documents: Documents<Of>; readonly issues?: undefined }
  | { readonly documents?: undefined; readonly issues: readonly DocumentIssue[] };

/**
 * Validates each document. A missing one is passed to its schema as undefined, so that the schema can have a
 * default. `unreadable` has the issues of those that are not valid JSON.
 */
export async function validated<Of extends Schemas>(
  schemas: Of,
  given: ReadonlyMap<string, unknown>,
  unreadable: readonly DocumentIssue[] = [],
): Promise<Validated<Of>> {
  const documents: Record<string, unknown> = {};
  const issues: DocumentIssue[] = [];
  for (const [name, schema] of Object.entries(schemas)) {
    const known = unreadable.find(({ document }) => document === name);
    if (known !== undefined) {
      issues.push(known);
      continue;
    }
    try {
      const result: SchemaResult = await schema["~standard"].validate(given.get(name));
      if (result === undefined) throw new Error("the schema returned no result");
      if (result.issues === undefined) documents[name] = result.value;
      else issues.push(...result.issues.map((issue) => issueOf(name, issue)));
    } catch (error) {
      // An exception or a missing result from a schema counts as a validation issue.
      issues.push({ document: name, path: [], message: String(error) });
    }
  }
  if (issues.length === 0 && areDocumentsOf(schemas, documents))
    return { documents: Object.freeze(documents) };
  return { issues };
}

/** A handwritten schema may fail to return a result. */
type SchemaResult = StandardSchemaV1.Result<unknown> | undefined;

function issueOf(document: string, { message, path = [] }: StandardSchemaV1.Issue): DocumentIssue {
  return { document, message, path: path.map((part) => String(typeof part === "object" ? part.key : part)) };
}

/** Whether there is a validated document for every schema. */
function areDocumentsOf<Of extends Schemas>(
  schemas: Of,
  documents: Readonly<Record<string, unknown>>,
): documents is Documents<Of> {
  return Object.keys(schemas).every((name) => Object.hasOwn(documents, name));
}

/** Formats the first few validation issues. */
export function issuesShown(issues: readonly DocumentIssue[]): string {
  const shown = issues.slice(0, 3).map(formatIssue);
  return [...shown, ...(issues.length > 3 ? [`and ${issues.length - 3} more`] : [])].join("; ");
}
