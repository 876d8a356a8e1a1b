import { isoTime } from "#common/iso-time";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { tableLines } from "../../output/table.ts";
import { configPathArgument, openConfig } from "./documents.ts";

/** `quorate config versions PATH`: lists the retained versions of a configuration. */
export const configVersions = defineCommand({
  name: "config versions",
  summary: "List the versions of a configuration that `config rollback` can restore",
  positionals: { path: configPathArgument },
  paged: true,
  examples: [["quorate config versions /config/shop", "List the versions, newest first"]],
  async run({ path }, context) {
    const stored = await withClient(context, { session: "none" }, async (client) =>
      (await openConfig(client, path)).versions(),
    );
    const versions = stored.map(({ timeMs, ...version }) => ({ ...version, time: isoTime(timeMs) }));
    const table = (): string => {
      const rows = versions.map(({ revision, time, user, note = "", documents }) => [
        String(revision),
        time ?? "-",
        user || "-",
        Object.keys(documents).join(", "),
        note,
      ]);
      const columns = [
        { heading: "REVISION", align: "right" },
        { heading: "TIME", align: "left" },
        { heading: "USER", align: "left" },
        { heading: "DOCUMENTS", align: "left" },
        { heading: "NOTE", align: "left" },
      ] as const;
      return `${tableLines(columns, rows).join("\n")}\n`;
    };
    context.output.document({ path, versions }, table, versions);
  },
});
