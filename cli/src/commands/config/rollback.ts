import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { configPathArgument, openConfig } from "./documents.ts";
import { checkFlags } from "./flags.ts";

/** `quorate config rollback PATH REVISION`: publishes an earlier state again. */
export const configRollback = defineCommand({
  name: "config rollback",
  summary: "Restore all documents to their state at an earlier revision",
  details: "Fails if the configuration changes concurrently.",
  positionals: {
    path: configPathArgument,
    revision: { describe: "The revision to restore", required: true },
  },
  options: fenceOptions,
  examples: [["quorate config rollback /config/shop 42", "Roll back to revision 42"]],
  async run({ path, ...argv }, context) {
    const from = wholeNumber("REVISION", argv.revision, 0) ?? 0;
    const fenced = readFence(argv);
    const { revision } = await withClient(context, { session: "brief" }, async (client) => {
      const config = await openConfig(client, path);
      const versions = config.versions();
      const target = versions.findLast((each) => each.revision === from);
      await checkFlags(path, versions[0]?.documents.flags, target?.documents.flags, context.terminal);
      return config.rollback(from, fenced);
    });
    context.output.document(
      { path, revision, from },
      () => `rolled back ${path} to revision ${from}; now at revision ${revision}\n`,
    );
  },
});
