import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { configPathArgument, openConfig, requireState } from "./documents.ts";

/** `quorate config get PATH [NAME]`: prints one or all documents of a configuration. */
export const configGet = defineCommand({
  name: "config get",
  summary: "Print the documents of a configuration, or one of them",
  positionals: {
    path: configPathArgument,
    name: { describe: "Print only this document" },
  },
  examples: [
    ["quorate config get /config/shop --output yaml > shop.yaml", "Save to a file, to edit and publish"],
  ],
  async run({ path, name }, context) {
    const { documents } = await withClient(context, { session: "none" }, async (client) =>
      requireState(await openConfig(client, path), path),
    );
    const shown = name === undefined ? documents : documents[name];
    if (shown === undefined) {
      const names = Object.keys(documents).join(", ");
      throw new CommandFailure(exitCode.failed, `${path}: no document "${name}"; the documents are ${names}`);
    }
    const text = (): string => `${JSON.stringify(shown, undefined, 2)}\n`;
    if (typeof shown === "object" && shown !== null) context.output.document(shown, text);
    else context.terminal.out(text());
  },
});
