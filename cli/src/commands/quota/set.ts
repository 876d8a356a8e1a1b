import { byteCount } from "../../arguments/byte-count.js";
import { fenceOptions, readFence } from "../../arguments/fence-options.js";
import { wholeNumber } from "../../arguments/whole-number.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { quotaTable } from "../../output/quota-table.js";

/** `quorate quota set PATH`: limits what a subtree may hold. */
export const quotaSet = defineCommand({
  name: "quota set",
  summary: "Set the quota of a subtree, or replace it",
  positionals: {
    path: { describe: "The subtree's root; / for all", required: true, completes: "key" },
  },
  options: {
    keys: { type: "string", describe: "Maximum number of keys" },
    bytes: { type: "string", describe: "Maximum bytes of keys and values" },
    ...fenceOptions,
  },
  examples: [["quorate quota set /tenants/a --keys 10000 --bytes 16MiB", "Beyond either, puts are refused"]],
  async run(argv, context) {
    const fenced = readFence(argv.fenceKey, argv.fenceToken);
    const keysMax = wholeNumber("keys", argv.keys, 1);
    const bytesMax = byteCount("bytes", argv.bytes);
    if (keysMax === undefined && bytesMax === undefined) {
      throw new CommandFailure(exitCode.usage, "quota set: give --keys, --bytes or both");
    }
    const quota = await withClient(context, { session: "none" }, (client) =>
      client.quota.set(argv.path, { keysMax, bytesMax }, fenced),
    );
    context.output.document(
      { quota: quota ?? null },
      () => `${quotaTable(quota === undefined ? [] : [quota]).join("\n")}\n`,
    );
  },
});
