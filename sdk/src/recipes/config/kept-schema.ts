import type { DocumentIssue } from "../../errors/quorate-error.js";

/** A JSON Schema, of draft 7 or 2020-12, of an object of the documents by name. */
export type JsonSchema = Readonly<Record<string, unknown>>;

/** Says what a schema refuses in documents; an empty list if nothing. */
export type SchemaCheck = (documents: Readonly<Record<string, unknown>>) => readonly DocumentIssue[];

/** The check that a JSON Schema describes; `format` is ignored. Throws an Error that says why it is none. */
export async function checkOf(schema: JsonSchema): Promise<SchemaCheck> {
  const options = { allErrors: true, strict: false, validateFormats: false } as const;
  // Loaded only where a schema is kept.
  const ajv = /draft-07/.test(String(schema.$schema))
    ? new (await import("ajv")).Ajv(options)
    : new (await import("ajv/dist/2020.js")).Ajv2020(options);
  const validate = ajv.compile(schema);
  return (documents) => {
    if (validate(documents)) return [];
    return (validate.errors ?? []).map(({ instancePath, message = "is not valid" }) => {
      const [document = "", ...path] = instancePath.slice(1).split("/").map(partOf);
      return { document, path, message };
    });
  };
}

/** A part of a JSON pointer. */
function partOf(escaped: string): string {
  return escaped.replaceAll("~1", "/").replaceAll("~0", "~");
}
