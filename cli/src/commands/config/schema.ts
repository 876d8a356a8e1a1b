import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { configPathArgument, openConfig } from "./documents.ts";
import { schemaIn } from "./json-schema.ts";

/** `quorate config schema PATH [FILE]`: shows or sets the schema that published documents must satisfy. */
export const configSchema = defineCommand({
  name: "config schema",
  summary: "Set or print the JSON Schema that all published documents must match",
  details: "Setting a schema fails if the current documents do not match it.",
  positionals: {
    path: configPathArgument,
    file: {
      describe: "JSON Schema file, in JSON or YAML, for the object that maps names to documents",
      completes: "file",
    },
  },
  options: { remove: { type: "boolean", describe: "Remove the schema" }, ...fenceOptions },
  examples: [
    ["quorate config schema /config/shop shop.schema.json", "Prevent invalid documents from being published"],
    ["quorate config schema /config/shop", "Print it"],
  ],
  async run({ path, file, remove, ...argv }, context) {
    const fenced = readFence(argv);
    if (remove && file !== undefined) {
      throw new CommandFailure(exitCode.usage, "config schema: specify a file or --remove, not both");
    }
    if (!remove && file === undefined) {
      const schema = await withClient(
        context,
        { session: "none" },
        async (client) => (await openConfig(client, path)).schema,
      );
      if (schema === undefined) throw new CommandFailure(exitCode.failed, `${path} has no schema`);
      context.output.document(schema, () => `${JSON.stringify(schema, undefined, 2)}\n`);
      return;
    }
    const schema = file === undefined ? undefined : await schemaIn(file, "config schema", context.terminal);
    const { revision } = await withClient(context, { session: "brief" }, async (client) =>
      (await openConfig(client, path)).keepSchema(schema, fenced),
    );
    const done = schema === undefined ? "removed" : "set";
    context.output.document(
      { path, revision },
      () => `${done} the schema of ${path} at revision ${revision}\n`,
    );
  },
});
