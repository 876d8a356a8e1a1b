import type { LeaseStatus } from "@quorate/sdk";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { count, span } from "../../output/quantity.js";
import { leaseId, noSuchLease } from "./lease-id.js";

/** `quorate lease get ID`: the remaining time of a lease, and its keys. */
export const leaseGet = defineCommand({
  name: "lease get",
  summary: "Show what is left of a lease; exits 1 when it does not exist",
  positionals: {
    id: { describe: "The lease's id", required: true, completes: "lease" },
  },
  options: {
    keys: { type: "boolean", describe: "The paths of its keys too" },
  },
  examples: [["quorate lease get 42 --keys", "With its keys, one a line"]],
  async run(argv, context) {
    const id = leaseId(argv.id);
    await withClient(context, { session: "none" }, async (client) => {
      const status = await client.leaseStatus(id);
      if (status === undefined) throw noSuchLease(id);
      const keys: string[] = [];
      if (argv.keys && context.output.structured) {
        for await (const path of client.leaseKeys(id)) keys.push(path);
      }
      context.output.document({ ...status, ...(argv.keys ? { keys } : {}) }, () => leaseLine(status));
      if (!argv.keys || context.output.structured) return;
      for await (const path of client.leaseKeys(id)) context.terminal.out(`${path}\n`);
    });
  },
});

function leaseLine({ id, exactId, remainingMs, ttlMs, keyCount, session }: LeaseStatus): string {
  const kind = session ? "session" : "lease";
  return `${kind} ${exactId ?? id}: ${span(remainingMs)} left of ${span(ttlMs)}, ${count(keyCount, "key")}\n`;
}
