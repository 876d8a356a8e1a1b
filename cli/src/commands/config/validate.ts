import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { configPathArgument, openConfig, requireState } from "./documents.ts";
import { checkFlags } from "./flags.ts";
import { assertValid, checkOf, readSchema, schemaOptions } from "./json-schema.ts";

/** `quorate config validate PATH`: checks the documents. */
export const configValidate = defineCommand({
  name: "config validate",
  summary: "Check the documents of a configuration",
  details:
    "Exits with 1 and prints the location of the error if a document is invalid JSON, or does not match --schema or the schema stored by `config schema`.",
  positionals: { path: configPathArgument },
  options: schemaOptions,
  examples: [
    [
      "quorate config validate /config/shop --schema shop.schema.json",
      "Check the documents before a release",
    ],
  ],
  async run({ path, schema }, context) {
    const check = await readSchema(schema, context.terminal);
    const { kept, state } = await withClient(context, { session: "none" }, async (client) => {
      const config = await openConfig(client, path);
      return { kept: config.schema, state: requireState(config, path) };
    });
    const { revision, documents } = state;
    assertValid(path, check, documents);
    if (kept !== undefined) assertValid(path, await checkOf(kept, "the schema in the cluster"), documents);
    await checkFlags(path, undefined, documents.flags, context.terminal);
    const names = Object.keys(documents);
    context.output.document(
      { path, revision, documents: names },
      () => `${path} is valid at revision ${revision}: ${names.join(", ")}\n`,
    );
  },
});
