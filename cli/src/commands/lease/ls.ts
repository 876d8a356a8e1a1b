import type { LeaseInfo } from "@quorate/sdk";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { span } from "../../output/quantity.js";
import { type Column, tableLines } from "../../output/table.js";

const columns: readonly Column[] = [
  { heading: "ID", align: "right" },
  { heading: "TTL", align: "right" },
  { heading: "KEYS", align: "right" },
  { heading: "KIND", align: "left" },
];

/** `quorate lease ls`: every lease and session, however many there are. */
export const leaseLs = defineCommand({
  name: "lease ls",
  summary: "List leases and sessions",
  paged: true,
  examples: [["quorate lease ls", "A table"]],
  async run(_, context) {
    const { output, terminal } = context;
    const rows: string[][] = [];
    await withClient(context, { session: "none" }, async (client) => {
      const leases = output.list("leases");
      for await (const lease of client.leases()) {
        if (!output.structured) rows.push(row(lease));
        leases.add(
          () => lease,
          () => "",
        );
      }
      leases.end();
    });
    if (!output.structured) terminal.out(`${tableLines(columns, rows).join("\n")}\n`);
  },
});

function row({ id, exactId, ttlMs, keyCount, session }: LeaseInfo): string[] {
  return [String(exactId ?? id), span(ttlMs), String(keyCount), session ? "session" : "lease"];
}
