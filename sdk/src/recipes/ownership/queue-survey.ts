import { type Contender, contendersOf } from "#common/recipes/lock-contenders";
import { detachedRemainingMs } from "#common/recipes/lock-holders";
import { etcdEnd, etcdStart, isEtcdContender, queueStart } from "#common/recipes/lock-queues";
import type { LockContender } from "../../errors/lock-wait.ts";
import { PermissionDenied } from "../../errors/quorate-error.ts";
import type { ContenderReader } from "./recipe-client.ts";
import { described } from "./who.ts";

/** The reads that each client has in progress, by name, so that a burst of its calls needs only a few. */
class SharedReads<Result> {
  readonly #running = new WeakMap<object, Map<string, Promise<Result>>>();

  /** Joins the client's read of this name if it is in progress, and otherwise starts it. */
  join(client: object, name: string, start: () => Promise<Result>): Promise<Result> {
    const reads = this.#running.get(client) ?? new Map<string, Promise<Result>>();
    const read = reads.get(name) ?? start().finally(() => reads.delete(name));
    this.#running.set(client, reads.set(name, read));
    return read;
  }
}

/** The keys to read of each queue. A longer queue is reported as having at least these. */
const SURVEY_NODES = 32;

/**
 * When each client was last denied a look at a holder's session. It does not ask again for a while, since each
 * denial is audited and counts as a failed request. A denial may also mean that the holder has just left.
 */
const deniedClients = new WeakMap<ContenderReader, number>();
const DENIAL_KEPT_MS = 60_000;

export type QueueSurvey = Awaited<ReturnType<typeof survey>>;

const surveys = new SharedReads<QueueSurvey>();
const descriptions = new SharedReads<LockContender>();

/**
 * Reads who is in the given queues of `key`. Rejects if that takes more than `timeoutMs`. `holder` is the
 * oldest, unless an unread entry may be older.
 *
 * Invariant: the reads grow neither with the queue nor with the history, and a client has one survey of a
 * lock at a time. They count against the user's rate limit.
 */
export function surveyQueues(client: ContenderReader, key: string, queues: string[], timeoutMs: number) {
  return surveys.join(client, queues.toSorted().join("\n"), () => survey(client, key, queues, timeoutMs));
}

async function survey(client: ContenderReader, key: string, queues: string[], timeoutMs: number) {
  const range = async (path: string, after: string, end: string) => {
    // List recursively, so that the server does not count children.
    const options = { after, limit: SURVEY_NODES, keysOnly: true, recursive: true, timeoutMs };
    const { nodes, more } = await client.list(path, options);
    const entries = nodes.flatMap(({ entry }) => (entry && entry.path < end ? entry : []));
    return { entries, isCut: more && entries.length === nodes.length };
  };
  const fronts = queues.map((queue) => range(queue, queueStart(queue), etcdStart(queue)));
  const [etcd, ...native] = await Promise.all([range(key, etcdStart(key), etcdEnd(key)), ...fronts]);
  const etcdEntries = etcd.entries.filter((entry) => isEtcdContender(key, entry));
  const contenders = contendersOf(key, [...etcdEntries, ...native.flatMap(({ entries }) => entries)]);
  // The names of etcd clients' entries are not in queue order.
  const hidesEtcd = etcd.isCut && etcdEntries.length > 0;
  const holder = hidesEtcd ? undefined : contenders.find(({ state }) => state === "holds");
  return { contenders, holder, isPartial: hidesEtcd || native.some(({ isCut }) => isCut) };
}

/**
 * Describes a holder with its process, if the user may see it. Its times stay unknown, because they take a
 * search of the history. Rejects if the one read takes more than `timeoutMs`.
 */
export function describeHolder(
  client: ContenderReader,
  holder: Contender,
  timeoutMs: number,
): Promise<LockContender> {
  return descriptions.join(client, holder.entry.path, async () => {
    const hasNoProcess = holder.kind === "etcd" || holder.entry.lease === 0;
    const deniedAtMs = deniedClients.get(client) ?? Number.NEGATIVE_INFINITY;
    if (hasNoProcess || performance.now() - deniedAtMs < DENIAL_KEPT_MS) return described(holder);
    const status = await client
      .leaseStatus(holder.entry.lease, { timeoutMs, lockEntry: holder.entry.path })
      .catch((error: unknown) => {
        if (!(error instanceof PermissionDenied)) throw error;
        deniedClients.set(client, performance.now());
        return undefined;
      });
    const remainingMs = await detachedRemainingMs(holder.entry, async () => status);
    const detached = remainingMs === undefined ? {} : { detached: { remainingMs } };
    return described({ ...holder, ...detached, client: status?.client });
  });
}
