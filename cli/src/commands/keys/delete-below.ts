import type { MutationOptions, Quorate, TxnOutcome } from "#sdk";
import { hasCode } from "../../errors/has-code.ts";
import { count } from "../../output/quantity.ts";
import type { Terminal } from "../../terminal.ts";
import { splitIntoBatches } from "./batches.ts";
import { listAll } from "./listing.ts";

/**
 * Deletes the keys below a key, and leaves the key itself untouched. A recursive delete includes its root, so
 * if the key exists, its children are listed and deleted in as few transactions as possible.
 */
export async function deleteBelow(
  client: Quorate,
  key: string,
  options: MutationOptions,
  terminal: Terminal,
): Promise<{ readonly deleted: number; readonly revision: number }> {
  const { compare, op } = await import("#sdk");
  const subtree = (path: string) => op.delete(path, { recursive: true });
  let last = await client
    .txn({ compares: [compare.missing(key)], then: [subtree(key)] }, options)
    .catch(async (error: unknown) => {
      if (hasCode(error, "PERMISSION_DENIED")) {
        // The cluster checks the rights for a branch that it does not take. If the user may not delete the
        // key, a recursive delete leaves it out.
        const isProtected = await client.txn({ then: [], otherwise: [op.delete(key)] }).then(
          () => false,
          (rejection: unknown) => hasCode(rejection, "PERMISSION_DENIED"),
        );
        if (isProtected) return client.txn({ then: [subtree(key)] }, options);
        terminal.error(
          `note: --prefix needs the rights list and delete on ${key} and below; --recursive needs only delete, but also deletes ${key}`,
        );
      }
      throw error;
    });
  let deleted = deletedBy(last);
  const children = last.succeeded ? [] : (await listAll(client, key, { keysOnly: true })).nodes;
  let isFirst = true;
  for await (const batch of splitIntoBatches(
    children.map(({ path }) => ({ key: path, value: new Uint8Array(), leased: false })),
  )) {
    if (isFirst && batch.length < children.length) {
      terminal.error(
        `quorate: warning: to keep ${key}, the ${count(children.length, "path")} below it are deleted in several transactions`,
      );
    }
    isFirst = false;
    last = await client.txn({ then: batch.map((child) => subtree(child.key)) }, options);
    deleted += deletedBy(last);
  }
  return { deleted, revision: last.revision };
}

function deletedBy({ results }: TxnOutcome): number {
  return results.reduce((sum, result) => sum + (result.kind === "delete" ? result.deleted : 0), 0);
}
