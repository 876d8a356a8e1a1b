import type { Quorate, WatchEvent, WatchProgress } from "@quorate/sdk";
import { count } from "../../output/quantity.js";
import { shellWord } from "../../output/shell-word.js";

/**
 * How long to wait for a node that serves the history, in milliseconds: the command has its answer without
 * it.
 */
const UNSERVED_TIMEOUT_MS = 5_000;

/** A change that deleted keys below a path. */
interface Deletion {
  readonly revision: number;
  readonly keys: number;
  /** The first of them: once it is there again, they were brought back. */
  readonly first: string;
}

/**
 * How to get back what was deleted below a path, in a clause; undefined if nothing is missing there, or
 * history does not tell. Who may not watch the subtree is told nothing.
 */
export async function deletedBelow(client: Quorate, path: string): Promise<string | undefined> {
  try {
    const deletion = await largestDeletion(client, path);
    if (deletion === undefined || (await client.get(deletion.first)) !== undefined) return undefined;
    return wayBack(path, deletion);
  } catch {
    return undefined;
  }
}

/**
 * The change that deleted most keys below a path, of those that history holds, and the latest of equals. Keys
 * that went with a lease do not count: their owners write them again.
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
  let latest: Deletion | undefined;
  for await (const change of changes) {
    // The first mark comes when all of history was delivered.
    if (change.kind === "progress") break;
    if (change.path === path || (change.previous?.lease ?? 0) !== 0) continue;
    latest =
      change.revision === latest?.revision
        ? { ...latest, keys: latest.keys + 1 }
        : { revision: change.revision, keys: 1, first: change.path };
    if (latest.keys >= (largest?.keys ?? 0)) largest = latest;
  }
  return largest;
}

function wayBack(path: string, { revision, keys }: Deletion): string {
  const before = `quorate export ${shellWord(path)} --revision ${revision - 1}`;
  return `${count(keys, "key")} below it ${keys === 1 ? "was" : "were"} deleted at revision ${revision}: \`${before} | quorate import\` restores them, see \`quorate runbook deleted-keys\``;
}
