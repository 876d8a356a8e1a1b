import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { defineCommand } from "../../command.ts";
import { textIn } from "../../files/text.ts";
import { configPathArgument, parseDocument } from "./documents.ts";
import { schemaOptions } from "./json-schema.ts";
import { publish, publishOptions } from "./publication.ts";

/** `quorate config set PATH NAME VALUE`: publishes one document. */
export const configSet = defineCommand({
  name: "config set",
  summary: "Publish one document of a configuration",
  details: "Fails if the configuration changes concurrently.",
  positionals: {
    path: configPathArgument,
    name: { describe: "The document", required: true },
    value: { describe: "JSON or YAML; - for stdin", required: true },
  },
  options: { ...publishOptions, ...schemaOptions, ...fenceOptions },
  examples: [
    ["quorate config set /config/shop limits '{requests: 100}'", "Replace one document"],
    [
      "quorate config set /config/shop limits - --schema shop.schema.json < limits.yaml",
      "Validate a document, then publish it",
    ],
  ],
  async run(argv, context) {
    const fenced = readFence(argv);
    const text = argv.value === "-" ? textIn(await context.terminal.readInput(), "stdin") : argv.value;
    const what = argv.value === "-" ? "stdin" : "VALUE";
    const change = { [argv.name]: await parseDocument(what, text, (line) => context.terminal.error(line)) };
    await publish(context, { ...argv, fenced, change: () => change });
  },
});
