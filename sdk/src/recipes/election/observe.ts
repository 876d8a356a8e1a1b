import { Compacted } from "../../errors/quorate-error.ts";
import type { Entry } from "../../kv/entry.ts";
import type { CallOptions } from "../../process/call-options.ts";
import { interruptible } from "../../process/interruptible-generator.ts";
import { untilServed } from "../../process/retry.ts";
import type { RecipeClient } from "../ownership/recipe-client.ts";
import { isCandidate, readCandidates } from "./candidates.ts";

/** The client methods used to observe an election. They keep working when the session is replaced. */
type QueueReader = Pick<RecipeClient, "list" | "watch">;

/** The current leader and its fencing token. */
export interface Leader {
  /** The value the leader campaigned with, or last proclaimed. */
  readonly name: string;
  readonly token: number;
}

/** Options of `observe`. */
export interface ObserveOptions {
  /** Ends the iteration with Cancelled when aborted. */
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds without a working node after which the iteration fails, as for a watch. Default 30,000. */
  readonly unservedTimeoutMs?: number | undefined;
}

/** Returns the current leader, using a linearizable read. */
export async function leaderOf(
  client: QueueReader,
  key: string,
  options: CallOptions,
): Promise<Leader | undefined> {
  const { candidates } = await readCandidates(client, key, options, true);
  return leaderFrom(candidates[0]);
}

function leaderFrom(entry: Entry | undefined): Leader | undefined {
  return entry === undefined ? undefined : { name: entry.text(), token: entry.createRevision };
}

/**
 * Yields the current leader, then each new leader and each proclaimed value. Yields undefined when there is
 * no leader. The iteration can be stopped at any time, even while it is waiting.
 */
export function observeLeader(
  client: QueueReader,
  key: string,
  { signal, unservedTimeoutMs }: ObserveOptions,
): AsyncGenerator<Leader | undefined, void, undefined> {
  return interruptible((stop) => followLeaders(client, key, { signal: stop, unservedTimeoutMs }), signal);
}

async function* followLeaders(
  client: QueueReader,
  key: string,
  options: ObserveOptions,
): AsyncGenerator<Leader | undefined, void, undefined> {
  let last: Leader | undefined;
  let first = true;
  for (;;) {
    try {
      const read = await untilServed(() => readCandidates(client, key, { signal: options.signal }), options);
      const candidates = new Map(read.candidates.map((entry) => [entry.path, entry]));
      const leader = firstCandidate(candidates);
      if (first || changed(last, leader)) yield leader;
      first = false;
      last = leader;
      const watch = client.watch(key, { ...options, recursive: true, fromRevision: read.revision + 1 });
      for await (const event of watch) {
        const { path, entry } = event;
        // A candidate stays in the election until its key is deleted, even if its lease changes.
        if (entry === undefined) candidates.delete(path);
        else if (candidates.has(path) || isCandidate(key, entry)) candidates.set(path, entry);
        // Wait for the whole revision: a candidate that is first only partway through it never led.
        if ((watch.revision ?? 0) < event.revision) continue;
        const next = firstCandidate(candidates);
        if (!changed(last, next)) continue;
        yield next;
        last = next;
      }
      return;
    } catch (error) {
      // The missed events were compacted. Intermediate leaders cannot be reported, so continue with the
      // current one.
      if (!(error instanceof Compacted)) throw error;
    }
  }
}

function changed(before: Leader | undefined, after: Leader | undefined): boolean {
  return before?.token !== after?.token || before?.name !== after?.name;
}

/** The map is in queue order: a new candidate comes last, and one that proclaims a value keeps its place. */
function firstCandidate(candidates: ReadonlyMap<string, Entry>): Leader | undefined {
  const [first] = candidates.values();
  return leaderFrom(first);
}
