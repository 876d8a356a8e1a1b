import { type Contender, innerQueueWarning, readContenders } from "#common/recipes/lock-contenders";
import { detachedRemainingMs, holderRelease, revokeIfEmpty } from "#common/recipes/lock-holders";
import type { Quorate } from "#sdk";
import { wholeNumber } from "../../arguments/whole-number.ts";
import { withClient } from "../../client/client.ts";
import { defineCommand } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { valueLine } from "../../output/entry.ts";
import { lockKeyOf } from "./lock-name.ts";

/** `quorate unlock KEY`: removes the holder of a lock, or asks it to release the lock. */
export const unlock = defineCommand({
  name: "unlock",
  summary: "Remove the holder of a lock, permit or leadership; exits 1 if there is none",
  details:
    "The waiters keep their places, and the first one acquires the lock. The former holder is notified, but may still be running: only writes that carry its fencing token are rejected. See `quorate runbook stuck-lock`.",
  positionals: { key: { describe: "The lock, an absolute path", required: true, completes: "key" } },
  options: {
    fenceToken: {
      type: "string",
      value: "TOKEN",
      describe: "Only the holder with this fencing token; required to remove one of several holders",
    },
    request: { type: "boolean", describe: "Only ask the holders to release; they may ignore the request" },
    note: { type: "string", value: "TEXT", describe: "With --request, a reason to show to the holders" },
  },
  examples: [
    [
      "quorate unlock /locks/export --request --note 'disk swap at noon'",
      "Ask the holder to release the lock",
    ],
    ["quorate unlock /locks/import", "Take the lock from a holder that hangs"],
  ],
  async run(argv, context) {
    const token = wholeNumber("fence-token", argv.fenceToken, 1);
    if (argv.note !== undefined && !argv.request) {
      throw new CommandFailure(exitCode.usage, "unlock: --note requires --request");
    }
    const note = argv.request ? (argv.note ?? "") : undefined;
    const key = await lockKeyOf(argv.key, context);
    const changed = await withClient(context, { session: "brief" }, async (client) => {
      const { contenders } = await readContenders(client, key, {});
      const warning = innerQueueWarning(key, contenders);
      if (warning !== undefined) context.terminal.error(`quorate: warning: ${warning}`);
      const holders = chosen(key, contenders, token, argv.request);
      const succeeded = await Promise.all(holders.map((holder) => release(client, key, holder, note)));
      return holders.filter((_, at) => succeeded[at]);
    });
    if (changed.length === 0) {
      throw new CommandFailure(
        exitCode.failed,
        `${key}: the holder has just released it; nothing was changed`,
      );
    }
    const holders = changed.map(({ name, token: held }) => ({ name, token: held }));
    const done = argv.request ? "sent a release request to" : "removed";
    const lineOf = (each: (typeof holders)[number]): string =>
      `${done} the holder with token ${each.token}${each.name === "" ? "" : `: ${valueLine(Buffer.from(each.name))}`}\n`;
    context.output.document({ key, requested: argv.request, holders }, () => holders.map(lineOf).join(""));
  },
});

/** Selects the holders to act on, or throws a CommandFailure that says why there is none. */
function chosen(
  key: string,
  contenders: readonly Contender[],
  token: number | undefined,
  isRequest: boolean,
): Contender[] {
  const holders = contenders.filter((each) => each.state === "holds" && (token ?? each.token) === each.token);
  if (holders.length === 0) {
    const which = token === undefined ? "" : ` with token ${token}`;
    throw new CommandFailure(exitCode.failed, `${key}: there is no holder${which}`);
  }
  if (!isRequest && holders.length > 1) {
    throw new CommandFailure(
      exitCode.usage,
      `${key}: there are ${holders.length} holders: list them with \`quorate who\`, and choose one with --fence-token`,
    );
  }
  // An etcd client neither reads nor deletes a request, and later waiters would block on it.
  const reachable = holders.filter(({ etcdLease }) => !isRequest || etcdLease === undefined);
  if (reachable.length > 0) return reachable;
  throw new CommandFailure(
    exitCode.failed,
    `${key}: the holder is an etcd client, which cannot receive requests`,
  );
}

/** Resolves with false if the holder has left meanwhile. */
async function release(
  client: Quorate,
  key: string,
  holder: Contender,
  note: string | undefined,
): Promise<boolean> {
  const { compare, op } = await import("#sdk");
  const { entry } = holder;
  const readLease = () => client.leaseStatus(entry.lease);
  const isDetached = (await detachedRemainingMs(entry, readLease)) !== undefined;
  if (isDetached && note !== undefined) {
    throw new CommandFailure(
      exitCode.failed,
      `${key}: the lock is detached, so no process receives requests: wait for its TTL, or omit --request to remove it`,
    );
  }
  const { compare: own, change } = holderRelease(entry, note);
  const operation =
    change.kind === "delete"
      ? op.delete(change.path, { recursive: change.recursive })
      : op.put(change.path, change.note, { lease: change.lease });
  const compares = [compare.createRevision(own.path).equals(own.createRevision)];
  const { succeeded } = await client.txn({ compares, then: [operation] });
  if (succeeded && isDetached) await revokeIfEmpty(readLease, () => client.revokeLease(entry.lease));
  return succeeded;
}
