import { withOwners, withTimes } from "#common/recipes/contender-details";
import { type Contender, contendersOf, type QueueRead } from "#common/recipes/lock-contenders";
import { etcdEnd, etcdStart, isEtcdContender, queueStart } from "#common/recipes/lock-queues";
import { PermissionDenied } from "../../errors/quorate-error.js";
import { timeLeft } from "../../process/time-left.js";
import { within } from "../../process/timeout.js";
import { readSince } from "./queue.js";
import type { ContenderReader } from "./queue-client.js";
import { boundReader, described } from "./who.js";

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
 * How long a survey looks for the holder's process and times, in milliseconds. It delays an error, and allows
 * about twenty round trips within a region.
 */
export const DETAILS_WAIT_MS = 250;

/**
 * The clients that were denied a look at a holder's session. They do not ask again, since each denial is
 * audited and counts as a failed request.
 */
const deniedClients = new WeakSet<ContenderReader>();

const surveys = new SharedReads<Awaited<ReturnType<typeof survey>>>();
const timelines = new SharedReads<Awaited<ReturnType<ContenderReader["timeline"]>>>();

/**
 * Reads who is in the given queues of `key`. Rejects if that takes more than `timeoutMs`, and leaves out the
 * details that take more than `DETAILS_WAIT_MS`. `holder` is the oldest, unless an unread entry may be older.
 *
 * Invariant: the reads do not grow with the queue, and a client has one survey of a lock at a time.
 */
export function surveyQueues(client: ContenderReader, key: string, queues: string[], timeoutMs: number) {
  return surveys.join(client, queues.toSorted().join("\n"), () => survey(client, key, queues, timeoutMs));
}

async function survey(client: ContenderReader, key: string, queues: string[], timeoutMs: number) {
  const endMs = performance.now() + DETAILS_WAIT_MS;
  const range = async (path: string, after: string, end: string) => {
    // List recursively, so that the server does not count children.
    const options = { after, limit: SURVEY_NODES, keysOnly: true, recursive: true, timeoutMs };
    const { nodes, more, revision } = await client.list(path, options);
    const entries = nodes.flatMap(({ entry }) => (entry && entry.path < end ? entry : []));
    return { entries, revision, isCut: more && entries.length === nodes.length };
  };
  const fronts = queues.map((queue) => range(queue, queueStart(queue), etcdStart(queue)));
  const [etcd, ...native] = await Promise.all([range(key, etcdStart(key), etcdEnd(key)), ...fronts]);
  const ofEtcd = etcd.entries.filter((entry) => isEtcdContender(key, entry));
  const contenders = contendersOf(key, [...ofEtcd, ...native.flatMap(({ entries }) => entries)]);
  // The names of etcd clients' entries are not in queue order.
  const hidesEtcd = etcd.isCut && ofEtcd.length > 0;
  const first = hidesEtcd ? undefined : contenders.find(({ state }) => state === "holds");
  const holder = first && (await detailsOf(client, first, etcd.revision, endMs));
  return { contenders, holder, isPartial: hidesEtcd || native.some(({ isCut }) => isCut) };
}

/** Describes a holder with the details that the user may see, and that arrive in time. */
async function detailsOf(client: ContenderReader, holder: Contender, revision: number, endMs: number) {
  const timeoutMs = endMs - performance.now();
  // The details need at least as long as the queue has taken.
  if (timeoutMs < DETAILS_WAIT_MS / 2) return described(holder);
  const bound = boundReader(client, timeLeft({ timeoutMs }));
  const list = (path: string, options: QueueRead) =>
    bound.list(path, { ...options, limit: Math.min(options.limit ?? SURVEY_NODES, SURVEY_NODES) });
  const leaseStatus = (id: number) =>
    bound.leaseStatus(id).catch((error: unknown) => {
      if (error instanceof PermissionDenied) deniedClients.add(client);
      throw error;
    });
  const reader = { ...bound, list, leaseStatus, timeline: () => timelines.join(client, "", bound.timeline) };
  const owners = withOwners(deniedClients.has(client) ? undefined : reader, [holder]);
  const reads = [owners, withTimes(reader, [holder], revision, readSince(revision))];
  const inTime = reads.map((read) => within<Contender[]>(read, "", {}, timeoutMs).catch(() => []));
  return described(Object.assign({}, holder, ...(await Promise.all(inTime)).flat()));
}
