import { shellWord } from "@quorate/common/shell-word";
import type { Quorate, WatchEvent, WatchProgress } from "@quorate/sdk";
import { count } from "../../output/quantity.js";

/**
 * The timeout for finding a node that serves the history, in milliseconds. The history only adds a hint to
 * the result.
 */
const UNSERVED_TIMEOUT_MS = 5_000;

/** A change that deleted keys below a path. */
interface Deletion {
  readonly revision: number;
  readonly keys: number;
  /** The first deleted key. If it exists again, the keys are assumed to have been restored. */
  readonly first: string;
}

/**
 * Returns a hint on how to restore keys deleted under a path. Returns undefined if nothing is missing, the
 * deletion is not in the history, or the user lacks watch permission.
 */
export async function deletedBelow(client: Quorate, path: string): Promise<string | undefined> {
  try {
    const deletion = await largestDeletion(client, path);
    if (deletion === undefined || (await client.get(deletion.first)) !== undefined) return undefined;
    return restoreAdvice(path, deletion);
  } catch {
    return undefined;
  }
}

/**
 * Finds the change in the retained history that deleted the most keys under a path, preferring the latest on
 * a tie. Keys deleted with a lease are ignored, because their owners recreate them.
 */
async function largestDeletion(client: Quorate, path: string): Promise<Deletion | undefined> {
  const { Compacted } = await import("@quorate/sdk");
  try {
    return await largestSince(client, path, 1);
  } catch (error) {
    if (!(error instanceof Compacted) || error.revision === 0) throw error;
    return await largestSince(client, path, error.revision);
  }
}

async function largestSince(
  client: Quorate,
  path: string,
  fromRevision: number,
): Promise<Deletion | undefined> {
  const changes: AsyncIterable<WatchEvent | WatchProgress> = client.watch(path, {
    recursive: true,
    events: ["delete"],
    previous: true,
    progress: true,
    fromRevision,
    unservedTimeoutMs: UNSERVED_TIMEOUT_MS,
  });
  let largest: Deletion | undefined;
  let lastDeletion: Deletion | undefined;
  for await (const change of changes) {
    // The first progress event marks the end of the history.
    if (change.kind === "progress") break;
    if (change.path === path || (change.previous?.lease ?? 0) !== 0) continue;
    lastDeletion =
      change.revision === lastDeletion?.revision
        ? { ...lastDeletion, keys: lastDeletion.keys + 1 }
        : { revision: change.revision, keys: 1, first: change.path };
    if (lastDeletion.keys >= (largest?.keys ?? 0)) largest = lastDeletion;
  }
  return largest;
}

function restoreAdvice(path: string, { revision, keys }: Deletion): string {
  const before = `quorate export ${shellWord(path)} --revision ${revision - 1}`;
  return `${count(keys, "key")} below it ${keys === 1 ? "was" : "were"} deleted at revision ${revision}: \`${before} | quorate import\` restores them, see \`quorate runbook deleted-keys\``;
}
