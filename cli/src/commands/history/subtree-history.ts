import type { Quorate, WatchEvent, WatchProgress } from "#sdk";

/** The revisions to read. Without `fromRevision`, history begins at the oldest retained revision. */
export interface RevisionRange {
  readonly fromRevision: number | undefined;
  readonly toRevision: number | undefined;
}

/** Yields the past changes of a key or subtree, oldest first, each with the previous entry. */
export async function* readPastChanges(
  client: Quorate,
  path: string,
  options: RevisionRange & { readonly recursive: boolean; readonly timeoutMs: number },
): AsyncGenerator<WatchEvent> {
  const { recursive, timeoutMs } = options;
  const { revision: current } = await client.list(path, { limit: 1, keysOnly: true });
  const fromRevision = options.fromRevision ?? (await client.status()).compactedRevision + 1;
  const toRevision = Math.min(options.toRevision ?? current, current);
  if (fromRevision > toRevision) return;
  const changes: AsyncIterable<WatchEvent | WatchProgress> = client.watch(path, {
    recursive,
    fromRevision,
    previous: true,
    progress: true,
    unservedTimeoutMs: timeoutMs,
  });
  for await (const change of changes) {
    if (change.revision > toRevision) return;
    if (change.kind !== "progress") yield change;
    else if (change.revision === toRevision) return;
  }
}
