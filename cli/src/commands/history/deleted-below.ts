import { type Deletion, DeletionFinder, type FoundDeletions } from "#common/deletions";
import { shellWord } from "#common/shell-word";
import type { Quorate, WatchEvent, WatchProgress } from "#sdk";
import { count } from "../../output/quantity.ts";

/**
 * The timeout for finding a node that serves the history, in milliseconds. The history only adds a hint to
 * the result.
 */
const UNSERVED_TIMEOUT_MS = 5_000;

/**
 * Returns a hint on how to undo the latest deletion under a path, and a larger one before it. Returns undefined
 * if nothing is missing, the deletion is not in the history, or the user lacks watch permission.
 */
export async function deletedBelow(client: Quorate, path: string): Promise<string | undefined> {
  try {
    const { latest, earlier } = await deletionsBelow(client, path);
    const advice: string[] = [];
    for (const deletion of [latest, (earlier?.keys ?? 0) > (latest?.keys ?? 0) ? earlier : undefined]) {
      // If its first key exists again, the keys are assumed to have been restored.
      if (deletion !== undefined && (await client.get(deletion.first)) === undefined)
        advice.push(restoreAdvice(path, deletion));
    }
    if (advice.length === 0) return undefined;
    return `${advice.join(". Before that, ")}, see \`quorate runbook deleted-keys\``;
  } catch {
    return undefined;
  }
}

/** Searches the retained history. */
async function deletionsBelow(client: Quorate, path: string): Promise<FoundDeletions> {
  const { Compacted } = await import("#sdk");
  try {
    return await deletionsSince(client, path, 1);
  } catch (error) {
    if (!(error instanceof Compacted) || error.revision === 0) throw error;
    return await deletionsSince(client, path, error.revision);
  }
}

async function deletionsSince(client: Quorate, path: string, fromRevision: number): Promise<FoundDeletions> {
  const changes: AsyncIterable<WatchEvent | WatchProgress> = client.watch(path, {
    recursive: true,
    events: ["delete"],
    previous: true,
    progress: true,
    fromRevision,
    unservedTimeoutMs: UNSERVED_TIMEOUT_MS,
  });
  const finder = new DeletionFinder();
  for await (const change of changes) {
    // The first progress event marks the end of the history.
    if (change.kind === "progress") break;
    if (change.path !== path) finder.add(change);
  }
  return finder.finish();
}

function restoreAdvice(path: string, { revision, lastRevision, keys }: Deletion): string {
  const before = `quorate export ${shellWord(path)} --revision ${revision - 1}`;
  const when =
    revision === lastRevision ? `revision ${revision}` : `revisions ${revision} to ${lastRevision}`;
  return `${count(keys, "key")} below it ${keys === 1 ? "was" : "were"} deleted at ${when}: \`${before} | quorate import\` restores them`;
}
