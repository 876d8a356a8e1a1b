import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { readInputFile } from "../../files/read-input.ts";
import { textIn } from "../../files/text.ts";
import { configPathArgument, parseDocument } from "./documents.ts";
import { schemaOptions } from "./json-schema.ts";
import { publish, publishOptions } from "./publication.ts";

/** `quorate config publish PATH FILE`: publishes documents at one revision. */
export const configPublish = defineCommand({
  name: "config publish",
  summary: "Publish several documents of a configuration at once",
  details:
    "The file contains an object that maps names to documents, in the format that `config get` prints. Other documents are kept unless you pass --prune. Fails if the configuration changes concurrently, or has changed since --if-revision.",
  positionals: {
    path: configPathArgument,
    file: { describe: "The documents, in JSON or YAML; - for stdin", required: true, completes: "file" },
  },
  options: {
    prune: { type: "boolean", describe: "Delete documents that are not in the file" },
    ...publishOptions,
    ...schemaOptions,
    ...fenceOptions,
  },
  examples: [
    ['quorate config publish /config/shop shop.yaml --note "for the sale"', "Publish a file with a note"],
  ],
  async run(argv, context) {
    const fenced = readFence(argv);
    const bytes =
      argv.file === "-"
        ? await context.terminal.readInput()
        : await readInputFile(argv.file, "config publish");
    const text = textIn(bytes, argv.file);
    const documents = await parseDocument(argv.file, text, (line) => context.terminal.error(line));
    if (typeof documents !== "object" || documents === null || Array.isArray(documents)) {
      throw new CommandFailure(exitCode.usage, `${argv.file} is not an object that maps names to documents`);
    }
    const given = Object.fromEntries(Object.entries(documents));
    const change = (present: readonly string[]): Readonly<Record<string, unknown>> => ({
      ...(argv.prune ? Object.fromEntries(present.map((name) => [name, undefined])) : {}),
      ...given,
    });
    await publish(context, { ...argv, fenced, change });
  },
});
