/** A violation of a configuration's JSON Schema. */
export interface SchemaIssue {
  /** The name of the document; "" if the issue concerns the set of documents. */
  readonly document: string;
  /** The location within the document. */
  readonly path: readonly string[];
  readonly message: string;
}

/** Validates the documents of a configuration, by name. Returns no issues if they are valid. */
export type SchemaValidator = (documents: Readonly<Record<string, unknown>>) => readonly SchemaIssue[];

/**
 * Compiles a JSON Schema of draft 7 or 2020-12; `format` is ignored.
 * @throws Error if the schema is invalid.
 */
export async function compileSchema(schema: Readonly<Record<string, unknown>>): Promise<SchemaValidator> {
  const options = { allErrors: true, strict: false, validateFormats: false } as const;
  // Ajv knows only one spelling of each draft's address, so it does not get the address.
  const { $schema = "draft/2020-12", ...rules } = schema;
  const [draft] = /draft-07|draft\/2020-12/.exec(String($schema)) ?? [];
  if (draft === undefined)
    throw new Error(`$schema is ${$schema}, but only drafts 7 and 2020-12 are supported`);
  // Ajv is slow to load, and most applications have no schema.
  const ajv =
    draft === "draft-07"
      ? new (await import("ajv")).Ajv(options)
      : new (await import("ajv/dist/2020.js")).Ajv2020(options);
  const validate = ajv.compile(rules);
  return (documents) => {
    if (validate(documents)) return [];
    return (validate.errors ?? []).map(({ instancePath, message = "is not valid" }) => {
      const [document = "", ...path] = instancePath.slice(1).split("/").map(unescapePointerSegment);
      return { document, path, message };
    });
  };
}

/** Formats an issue: `limits.rate: must be <= 1000`. */
export function formatIssue({ document, path, message }: SchemaIssue): string {
  const location = [document, ...path].join(".");
  return location === "" ? message : `${location}: ${message}`;
}

function unescapePointerSegment(escaped: string): string {
  return escaped.replaceAll("~1", "/").replaceAll("~0", "~");
}
