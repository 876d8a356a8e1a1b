import { isEtcdContender } from "#common/recipes/lock-queues";
import { withoutSlash } from "../../arguments/option.ts";
import { withClient } from "../../client/client.ts";
import type { CommandContext } from "../../command.ts";
import { CommandFailure } from "../../errors/command-failure.ts";
import { exitCode } from "../../errors/exit-code.ts";
import { hasCode } from "../../errors/has-code.ts";
import { nameOfBytes } from "../keys/foreign-names.ts";
import { listEntries } from "../keys/listing.ts";

/**
 * Converts a lock or election name to its key. Drops a trailing slash with a warning, because etcd clients
 * treat `/a/` and `/a` as different locks.
 *
 * @throws CommandFailure if etcd clients currently hold or wait for the lock with the trailing slash.
 */
export async function lockKeyOf(
  name: string,
  context: CommandContext,
  consistency?: "linearizable" | "serializable",
): Promise<string> {
  const key = withoutSlash(name);
  if (key === name) return key;
  const exact = nameOfBytes(Buffer.from(name));
  const isInUse = await withClient(context, { session: "none" }, async (client) => {
    const entries = await listEntries(client, exact, { keysOnly: true, consistency });
    return entries.some((entry) => isEtcdContender(exact, entry));
  }).catch((error: unknown) => {
    // A server without the etcd API rejects such names.
    if (hasCode(error, "INVALID_ARGUMENT")) return false;
    throw error;
  });
  if (isInUse) {
    throw new CommandFailure(
      exitCode.usage,
      `etcd clients are using ${name}, which is not the same lock as ${key}: specify ${exact} to share theirs`,
    );
  }
  context.terminal.error(
    `quorate: warning: dropping the trailing slash and using ${key}; to share ${name} with etcd clients, specify ${exact}`,
  );
  return key;
}
