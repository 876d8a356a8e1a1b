import { formatClient } from "#common/client-info";
import type { LeaseInfo, LeaseStatus } from "#sdk";
import { parseDurationMs } from "../../arguments/duration.ts";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { filterOption, matches } from "../../arguments/filter-option.ts";
import { withClient } from "../../client/client.ts";
import { type CommandGroup, defineCommand } from "../../command.ts";
import { hasCode } from "../../errors/has-code.ts";
import { count, span } from "../../output/quantity.ts";
import { type Column, tableLines } from "../../output/table.ts";
import { leaseKeepAlive } from "./keep-alive.ts";
import { leaseId, leaseIdArgument, noSuchLease } from "./lease-id.ts";

const columns: readonly Column[] = [
  { heading: "ID", align: "right" },
  { heading: "TTL", align: "right" },
  { heading: "KEYS", align: "right" },
  { heading: "KIND", align: "left" },
  { heading: "CLIENT", align: "left" },
];

const leaseLs = defineCommand({
  name: "lease ls",
  summary: "List leases and sessions, with the application, host and PID of each session",
  options: filterOption,
  paged: true,
  examples: [["quorate lease ls", "A table"]],
  async run({ filter }, context) {
    const { output, terminal } = context;
    const rows: string[][] = [];
    await withClient(context, { session: "none" }, async (client) => {
      const leases = output.list("leases");
      for await (const lease of client.leases()) {
        if (!matches(filter, row(lease))) continue;
        if (!output.structured) rows.push(row(lease));
        await leases.add(
          () => lease,
          () => "",
        );
      }
      leases.end();
    });
    if (!output.structured) terminal.out(`${tableLines(columns, rows).join("\n")}\n`);
  },
});

function row({ id, exactId, ttlMs, keyCount, session, client }: LeaseInfo): string[] {
  return [
    String(exactId ?? id),
    span(ttlMs),
    String(keyCount),
    session ? "session" : "lease",
    formatClient(client),
  ];
}

const leaseGet = defineCommand({
  name: "lease get",
  summary: "Show the remaining TTL of a lease; exits 1 when it does not exist",
  positionals: { id: leaseIdArgument },
  options: {
    keys: { type: "boolean", describe: "Also list the keys attached to the lease" },
  },
  examples: [["quorate lease get 42 --keys", "Show a lease and its keys, one per line"]],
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
      for await (const path of client.leaseKeys(id)) {
        context.terminal.out(`${path}\n`);
        await context.terminal.ready();
      }
    });
  },
});

function leaseLine({ id, exactId, remainingMs, ttlMs, keyCount, session, client }: LeaseStatus): string {
  const kind = session ? "session" : "lease";
  const owner = client === undefined ? "" : `, opened by ${formatClient(client)}`;
  return `${kind} ${exactId ?? id}: ${span(remainingMs)} left of ${span(ttlMs)}, ${count(keyCount, "key")}${owner}\n`;
}

const leaseGrant = defineCommand({
  name: "lease grant",
  summary: "Grant a lease and print its ID",
  positionals: {
    ttl: { describe: "The lease's TTL, at least 1s", required: true },
  },
  options: {
    ...fenceOptions,
  },
  examples: [["quorate lease grant 30s", "Grant a lease that expires in 30 seconds unless it is kept alive"]],
  async run(argv, context) {
    const fenced = readFence(argv);
    const ttlMs = parseDurationMs("TTL", argv.ttl);
    // Use a session so that a retried request does not grant a second lease.
    const lease = await withClient(context, { session: "brief" }, (client) =>
      client.grantLease(ttlMs, fenced),
    );
    context.output.document(lease, () => `${lease.id}\n`);
  },
});

const leaseRevoke = defineCommand({
  name: "lease revoke",
  summary: "Revoke a lease and delete its keys; exits 1 when it does not exist",
  positionals: { id: leaseIdArgument },
  options: {
    ...fenceOptions,
  },
  examples: [["quorate lease revoke 42", "Revoke a lease, which deletes its keys atomically"]],
  async run(argv, context) {
    const fenced = readFence(argv);
    const id = leaseId(argv.id);
    try {
      await withClient(context, { session: "brief" }, (client) => client.revokeLease(id, fenced));
    } catch (error) {
      if (hasCode(error, "LEASE_NOT_FOUND")) throw noSuchLease(id);
      throw error;
    }
    context.output.document({ id }, () => `revoked lease ${id}\n`);
  },
});

/** `quorate lease …`: manages leases, whose attached keys expire together. */
export const lease: CommandGroup = {
  name: "lease",
  summary: "Show, grant, keep alive and revoke leases",
  commands: [leaseLs, leaseGet, leaseGrant, leaseKeepAlive, leaseRevoke],
  examples: [
    ["quorate lease ls", "List leases and sessions"],
    ["quorate lease grant 30s", "Print the ID of a new lease"],
    [
      "quorate put /services/web/a 10.0.0.1:80 --lease 42",
      "Write a key that is deleted when its lease expires",
    ],
  ],
};
