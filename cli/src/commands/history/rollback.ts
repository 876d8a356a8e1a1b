import { type Lifetime, lifetimeOfCopy, rollbackRules } from "#common/backup/copy-plan";
import type { Entry, Quorate } from "#sdk";
import { fenceOptions, readFence } from "../../arguments/fence-options.ts";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { historyJson } from "../../output/json.ts";
import { copyTarget } from "../keys/copy-target.ts";
import { deletedBelow } from "./deleted-below.ts";

/** `quorate rollback KEY`: restores an earlier value of a key, unless the key is modified concurrently. */
export const rollback = defineCommand({
  name: "rollback",
  summary: "Restore a key's previous value, or its value at a revision",
  details:
    "The old value is written as a new change; a key that did not exist at that revision is deleted. The key becomes permanent if that version was, or gets the time that the version would have left. A version with a lease joins the lease that the key has now, or returns to its own. Fails if the TTL or lease has ended, or if the key changes concurrently. Keys below it are not changed: `quorate runbook deleted-keys` explains how to restore a subtree.",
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
      const change =
        then === undefined
          ? await client.delete(key, guarded)
          : await client.put(key, then.value, { ...(await lifetimeOf(client, then, now)), ...guarded });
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

/** @throws CommandFailure if the version cannot be restored. */
async function lifetimeOf(client: Quorate, version: Entry, now: Entry | undefined): Promise<Lifetime> {
  const target = { ...copyTarget(client), get: async () => now };
  const lifetime = await lifetimeOfCopy(target, version, rollbackRules);
  if (lifetime !== undefined) return lifetime;
  const ended =
    version.ttlMs === undefined
      ? `was attached to lease ${version.exactLease ?? version.lease}, which has ended or belongs to another client`
      : "had a TTL, which has ended";
  throw new CommandFailure(
    exitCode.failed,
    `${version.path} ${ended}: use \`quorate put\` to store the value of revision ${version.modRevision}`,
  );
}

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
  // Only a read has the remaining time.
  return last?.ttlMs === undefined ? last : client.get(key, { revision: last.modRevision });
}
