import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { configPathArgument, openConfig } from "./documents.ts";

/** `quorate config diff PATH [FROM] [TO]`: compares two versions of a configuration. */
export const configDiff = defineCommand({
  name: "config diff",
  summary: "Show which values of a configuration changed",
  details:
    "If you specify no revisions, shows the latest change. `config versions` lists the available revisions.",
  positionals: {
    path: configPathArgument,
    from: { describe: "The revision of the earlier state" },
    to: { describe: "The revision of the later state (default: the current revision)" },
  },
  paged: true,
  examples: [["quorate config diff /config/shop 42 51", "Compare two revisions"]],
  async run({ path, ...given }, context) {
    const from = wholeNumber("FROM", given.from, 0);
    const to = wholeNumber("TO", given.to, 0);
    const differences = await withClient(context, { session: "none" }, async (client) => {
      const config = await openConfig(client, path);
      const before = from ?? config.versions()[1]?.revision;
      if (before === undefined) {
        throw new CommandFailure(exitCode.failed, `${path}: no earlier version is retained`);
      }
      return to === undefined ? config.diff(before) : config.diff(before, to);
    });
    const text = (value: unknown): string => (value === undefined ? "(nothing)" : JSON.stringify(value));
    context.output.document(
      { path, differences },
      () =>
        differences.length === 0
          ? "no difference\n"
          : differences
              .map((each) => `${each.path.join(".")}: ${text(each.from)} → ${text(each.to)}\n`)
              .join(""),
      differences,
    );
  },
});
