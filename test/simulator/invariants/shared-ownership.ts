import { type Change, type Entry, isSequential } from "../../../server/src/state-machine/index.ts";
import type { ClientEvent } from "../observation.ts";
import { PERMITS, readWriteLockPath, semaphorePath } from "../workload/shared-locks.ts";
import { violated } from "./violation.ts";

type Granted = Extract<ClientEvent, { kind: "sharedGranted" }>;

const readers = `${readWriteLockPath}/read`;
const writers = `${readWriteLockPath}/write`;
const holders = `${semaphorePath}/held`;

/** For each queue, the conflicting queues, whose earlier entries must all be gone before a grant. */
const excludedBy: Readonly<Record<string, readonly string[]>> = {
  [readers]: [writers],
  [writers]: [readers, writers],
  [holders]: [],
};

/**
 * The MUTEX invariant for semaphores and read-write locks. The number of held permits never exceeds the
 * limit, and a read or write lock is granted only if no conflicting entry is ahead in the queue. Entries are
 * only appended, so a grant that was valid in the state the client saw is also valid in the newest state.
 */
export class SharedOwnership {
  readonly #live: ReadonlyMap<string, Entry>;
  #granted = 0;

  /** `live` holds the existing keys. */
  constructor(live: ReadonlyMap<string, Entry>) {
    this.#live = live;
  }

  /** Number of ownerships granted. */
  get granted(): number {
    return this.#granted;
  }

  /** Processes the changes of one revision. */
  changed(changes: readonly Change[]): void {
    if (!changes.some(({ key, entry }) => entry !== undefined && key.startsWith(`${holders}/`))) return;
    const out = this.#queued(holders);
    if (out.length <= PERMITS) return;
    violated("MUTEX", `${semaphorePath}: ${out.length} permits are out, of ${PERMITS}`, { tokens: out });
  }

  event({ client, path, token }: Granted): void {
    this.#granted += 1;
    for (const queue of excludedBy[path] ?? []) {
      const before = this.#queued(queue).filter((other) => other < token);
      if (before.length === 0) continue;
      violated("MUTEX", `${client} was granted ${path} under token ${token} with others before it`, {
        client,
        path,
        token,
        queue,
        before,
      });
    }
  }

  #queued(queue: string): number[] {
    return [...this.#live.values()]
      .filter((entry) => isSequential(queue, entry))
      .map(({ createRevision }) => createRevision);
  }
}
