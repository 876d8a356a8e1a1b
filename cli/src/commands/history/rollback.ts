import { remainingField } from "@quorate/common/backup/exported-key";
import type { Entry, Quorate } from "@quorate/sdk";
import { fenceOptions, readFence } from "../../arguments/fence-options.js";
import { wholeNumber } from "../../arguments/whole-number.js";
import { withClient } from "../../client/client.js";
import { defineCommand } from "../../command.js";
import { CommandFailure } from "../../errors/command-failure.js";
import { exitCode } from "../../errors/exit-code.js";
import { historyJson } from "../../output/json.js";
import { keptLease } from "../keys/kept-lease.js";
import { deletedBelow } from "./deleted-below.js";

/** `quorate rollback KEY`: restores an earlier value of a key, unless the key is modified concurrently. */
export const rollback = defineCommand({
  name: "rollback",
  summary: "Restore a key's previous value, or its value at a revision",
  details:
    "The old value is written as a new change. A deleted key is restored, unless its lease expired; a key that did not exist at that revision is deleted. A leased key keeps its lease. Fails if the key changes concurrently. Keys below it are not changed: `quorate runbook deleted-keys` explains how to restore a subtree.",
  positionals: { key: { describe: "An absolute path", required: true, completes: "key" } },
  options: {
    to: { type: "string", value: "REVISION", describe: "Restore the value at this revision" },
    ...fenceOptions,
  },
  examples: [
    ["quorate rollback /app/config", "Undo the last change; a second rollback redoes it"],
    [
      "quorate rollback /app/config --to 42",
      "Restore the value at revision 42; `quorate history` lists revisions",
    ],
  ],
  async run({ key, to, ...argv }, context) {
    const revision = wholeNumber("to", to, 1);
    const fenced = readFence(argv);
    const done = await withClient(context, { session: "brief" }, async (client) => {
      const now = await client.get(key);
      const then = await versionBefore(client, key, now, revision);
      const guarded = { ifModRevision: now?.modRevision ?? 0, ...fenced };
      if (then === undefined && now === undefined) {
        const deleted = await deletedBelow(client, key);
        throw new CommandFailure(
          exitCode.failed,
          `${key}: no such key${deleted === undefined ? "" : `, but ${deleted}`}`,
        );
      }
      const { remainingMs = 0 } =
        now === undefined && then?.ttlMs !== undefined
          ? remainingField(then, (await client.status()).timeMs)
          : {};
      const lifetime = remainingMs > 0 ? { ttlMs: remainingMs } : keptLease(now);
      if (now === undefined && then !== undefined && then.lease !== 0 && remainingMs === 0) {
        throw new CommandFailure(
          exitCode.failed,
          `${key} was attached to lease ${then.exactLease ?? then.lease}, and was deleted with it: use \`quorate put\` to store the value without a lease`,
        );
      }
      const change =
        then === undefined
          ? await client.delete(key, guarded)
          : await client.put(key, then.value, { ...lifetime, ...guarded });
      const left = now === undefined ? await deletedBelow(client, key) : undefined;
      return { revision: change.revision, from: then?.modRevision ?? null, history: client.historyId, left };
    });
    context.output.document(
      { key, revision: done.revision, from: done.from, ...historyJson(done.history) },
      () =>
        done.from === null
          ? `deleted ${key} at revision ${done.revision}: it did not exist at the target revision\n`
          : `rolled back ${key} to revision ${done.from}; now at revision ${done.revision}\n`,
    );
    if (done.left !== undefined)
      context.terminal.error(`quorate: only ${key} itself was rolled back: ${done.left}`);
  },
});

async function versionBefore(
  client: Quorate,
  key: string,
  now: Entry | undefined,
  revision: number | undefined,
): Promise<Entry | undefined> {
  if (revision !== undefined) return client.get(key, { revision });
  if (now !== undefined)
    return now.modRevision === 1 ? undefined : client.get(key, { revision: now.modRevision - 1 });
  let last: Entry | undefined;
  for await (const version of client.history(key)) if (version.kind === "put") last = version.entry;
  return last;
}
