// Reads and removes the dead letters of a queue, for the SDK, the command line and the console.
import { eachLimited } from "./each-limited.ts";
import type { QueuePaths } from "./message-queues.ts";

/** The letters that are read at once in order to remove them. */
const PAGE_LETTERS = 100;

/** The reads of dead letters. The type of an entry depends on the caller's API. */
export interface LetterStore<Entry> {
  list(
    path: string,
    page: { readonly limit: number; readonly after?: string | undefined },
  ): Promise<{
    readonly nodes: readonly { readonly path: string; readonly entry?: Entry | undefined }[];
    readonly more: boolean;
    readonly revision: number;
  }>;
  get(path: string): Promise<Entry | undefined>;
}

/** What the rules need of an entry. */
interface Stored {
  readonly path: string;
  readonly modRevision?: number | string;
}

/** Reads a page of dead letters, each with the entry of its reason. */
export async function readDeadLetters<Entry extends Stored>(
  store: LetterStore<Entry>,
  paths: QueuePaths,
  page: Parameters<LetterStore<Entry>["list"]>[1],
): Promise<{ letters: { letter: Entry; reason: Entry | undefined }[]; more: boolean }> {
  const { nodes, more } = await store.list(paths.dead, page);
  const entries = nodes.flatMap(({ entry }) => entry ?? []);
  // Deleting a letter's key leaves its reason behind, and the caller needs a letter to continue after.
  if (more && entries.length === 0)
    return await readDeadLetters(store, paths, { ...page, after: nodes.at(-1)?.path });
  const letters = await eachLimited(entries, async (letter) => ({
    letter,
    reason: await store.get(reasonOf(letter.path)),
  }));
  return { letters, more };
}

/** The path of the key that says why a message has become a dead letter. */
export function reasonOf(letter: string): string {
  return `${letter}/reason`;
}

/**
 * Calls `remove` with the given dead letters, or with all, one at a time, and returns how often it has succeeded.
 * "All" are those at the start, since a letter that is redriven may soon come back.
 */
export async function removeDeadLetters<Entry extends Stored>(
  store: LetterStore<Entry>,
  paths: QueuePaths,
  letters: readonly string[] | "all",
  remove: (letter: Entry) => Promise<boolean>,
): Promise<number> {
  let removed = 0;
  const chosen =
    letters === "all" ? allLetters(store, paths) : letters.values().map((path) => store.get(path));
  for await (const letter of chosen) if (letter !== undefined && (await remove(letter))) removed += 1;
  return removed;
}

async function* allLetters<Entry extends Stored>(
  store: LetterStore<Entry>,
  paths: QueuePaths,
): AsyncGenerator<Entry> {
  let page = await store.list(paths.dead, { limit: PAGE_LETTERS });
  const { revision } = page;
  for (;;) {
    for (const { entry } of page.nodes)
      if (entry !== undefined && Number(entry.modRevision) <= revision) yield entry;
    if (!page.more) return;
    page = await store.list(paths.dead, { limit: PAGE_LETTERS, after: page.nodes.at(-1)?.path });
  }
}
