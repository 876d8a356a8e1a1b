import { byteCount } from "../arguments/byte-count.ts";
import { fenceOptions, readFence } from "../arguments/fence-options.ts";
import { wholeNumber } from "../arguments/whole-number.ts";
import { withClient } from "../client/client.ts";
import { type CommandGroup, defineCommand } from "../command.ts";
import { CommandFailure } from "../errors/command-failure.ts";
import { exitCode } from "../errors/exit-code.ts";
import { hasCode } from "../errors/has-code.ts";
import { quotaTable } from "../output/quota-table.ts";
import { reportRemoved } from "../output/removal-note.ts";

/** The positional argument that names the subtree of a quota. */
const subtreeArgument = {
  describe: "The root of the subtree; / for all paths",
  required: true,
  completes: "key",
  directory: true,
} as const;

const quotaSet = defineCommand({
  name: "quota set",
  summary: "Set the quota of a subtree, or replace it",
  positionals: { path: subtreeArgument },
  options: {
    keys: { type: "string", describe: "Maximum number of keys" },
    bytes: { type: "string", describe: "Maximum bytes of keys and values" },
    ...fenceOptions,
  },
  examples: [
    [
      "quorate quota set /tenants/a --keys 10000 --bytes 16MiB",
      "Set both limits; puts that would exceed either are rejected",
    ],
  ],
  async run(argv, context) {
    const fenced = readFence(argv);
    const keysMax = wholeNumber("keys", argv.keys, 1);
    const bytesMax = byteCount("bytes", argv.bytes);
    if (keysMax === undefined && bytesMax === undefined) {
      throw new CommandFailure(exitCode.usage, "quota set: specify --keys, --bytes or both");
    }
    const quota = await withClient(context, { session: "none" }, async (client) => {
      const before = await client.quota.get(argv.path).catch((error: unknown) => {
        if (hasCode(error, "PERMISSION_DENIED")) return undefined;
        throw error;
      });
      const after = await client.quota.set(argv.path, { keysMax, bytesMax }, fenced);
      const omitted = [
        ...(keysMax === undefined && before?.keysMax ? [`--keys ${before.keysMax}`] : []),
        ...(bytesMax === undefined && before?.bytesMax ? [`--bytes ${before.bytesMax}`] : []),
      ];
      reportRemoved(context.terminal, `the quota of ${argv.path}`, omitted, []);
      return after;
    });
    context.output.document(
      { quota: quota ?? null },
      () => `${quotaTable(quota === undefined ? [] : [quota]).join("\n")}\n`,
    );
  },
});

const quotaGet = defineCommand({
  name: "quota get",
  summary: "Show the quota of a subtree; exits 1 if no quota is set on that path",
  positionals: { path: subtreeArgument },
  examples: [["quorate quota get /tenants/a", "Show the limits and the usage"]],
  async run(argv, context) {
    const quota = await withClient(context, { session: "none" }, (client) => client.quota.get(argv.path));
    if (quota === undefined)
      throw new CommandFailure(exitCode.failed, `${argv.path}: no quota is set on this path`);
    context.output.document({ quota }, () => `${quotaTable([quota]).join("\n")}\n`);
  },
});

const quotaList = defineCommand({
  name: "quota ls",
  summary: "List all quotas and their usage",
  examples: [
    [
      "quorate quota ls --output json",
      'Print JSON of the form {"quotas": [{path, keysMax, bytesMax, keys, bytes}]}',
    ],
  ],
  async run(_, context) {
    const quotas = await withClient(context, { session: "none" }, (client) => client.quota.list());
    context.output.document({ quotas }, () => `${quotaTable(quotas).join("\n")}\n`, quotas);
  },
});

const quotaRemove = defineCommand({
  name: "quota rm",
  summary: "Remove the quota of a subtree, if it has one",
  positionals: { path: subtreeArgument },
  options: {
    ...fenceOptions,
  },
  examples: [["quorate quota rm /tenants/a", "Remove a subtree's own limit"]],
  async run(argv, context) {
    const fenced = readFence(argv);
    await withClient(context, { session: "none" }, (client) => client.quota.delete(argv.path, fenced));
    context.output.document({ path: argv.path, quota: null }, () => "");
  },
});

/** `quorate quota …`: manages subtree quotas. */
export const quota: CommandGroup = {
  name: "quota",
  summary: "Manage quotas, which limit the size of subtrees",
  commands: [quotaSet, quotaGet, quotaList, quotaRemove],
  examples: [
    ["quorate quota set /tenants/a --keys 10000", "Limit the number of keys in a subtree"],
    ["quorate quota ls", "List all quotas and their usage"],
    ["quorate quota rm /tenants/a", "Remove the limit"],
  ],
};
