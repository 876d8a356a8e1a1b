import { withOwners, withTimes } from "#common/recipes/contender-details";
import { type Contender, contendersOf, type QueueRead } from "#common/recipes/lock-contenders";
import { etcdEnd, etcdStart, isEtcdContender, queueStart } from "#common/recipes/lock-queues";
import type { LockContender } from "../../errors/lock-wait.js";
import { timeLeft } from "../../process/time-left.js";
import { within } from "../../process/timeout.js";
import { isQueued, readSince } from "./queue.js";
import type { ContenderReader } from "./queue-client.js";
import { boundReader, described } from "./who.js";

/** The keys to read of each queue. A longer queue is reported as having at least these. */
const SURVEY_NODES = 32;

/**
 * How long a survey looks for the holder's process and times, in milliseconds. It delays an error, and allows
 * about twenty round trips within a region.
 */
export const DETAILS_WAIT_MS = 250;

/** The front of a lock's queues. */
export interface Survey {
  readonly contenders: readonly Contender[];
  /** The oldest holder; undefined if there is none, or an unread entry may be older. */
  readonly holder: LockContender | undefined;
  readonly isPartial: boolean;
}

/** The reads that each client has in progress, by name. */
const surveys = new WeakMap<ContenderReader, Map<string, Promise<Survey>>>();
const timelines = new WeakMap<ContenderReader, Map<string, ReturnType<ContenderReader["timeline"]>>>();

/**
 * Reads who is in the given queues of `key`. Rejects if that takes more than `timeoutMs`, and leaves out the
 * details that take more than `DETAILS_WAIT_MS`.
 *
 * Invariant: the reads do not grow with the queue, and a client has one survey of a lock at a time.
 */
export function surveyQueues(
  client: ContenderReader,
  key: string,
  queues: readonly string[],
  timeoutMs: number,
): Promise<Survey> {
  return shared(surveys, client, queues.toSorted().join("\n"), async () => {
    const detailed = performance.now() + DETAILS_WAIT_MS;
    // List recursively, so that the server does not count children.
    const options = { limit: SURVEY_NODES, keysOnly: true, recursive: true, timeoutMs };
    const [etcd, ...fronts] = await Promise.all([
      client.list(key, { ...options, after: etcdStart(key) }),
      ...queues.map((queue) => client.list(queue, { ...options, after: queueStart(queue) })),
    ]);
    const entries = [etcd, ...fronts].flatMap(({ nodes }) => nodes.flatMap(({ entry }) => entry ?? []));
    const relevant = entries.filter(
      (entry) => isEtcdContender(key, entry) || queues.some((queue) => isQueued(queue, entry)),
    );
    const contenders = contendersOf(key, new Map(relevant.map((entry) => [entry.path, entry])).values());
    // The names of etcd clients' entries are not in queue order.
    const hidesEtcd =
      etcd.more &&
      (etcd.nodes.at(-1)?.path ?? "") < etcdEnd(key) &&
      contenders.some(({ kind }) => kind === "etcd");
    const isPartial =
      hidesEtcd ||
      fronts.some(({ more, nodes }, at) => more && (nodes.at(-1)?.path ?? "") < etcdStart(queues[at] ?? key));
    const first = hidesEtcd ? undefined : contenders.find(({ state }) => state === "holds");
    const holder = first && (await detailsOf(client, first, etcd.revision, detailed - performance.now()));
    return { contenders, holder, isPartial };
  });
}

/** Describes a holder with the details that the user may see, and that arrive within `timeoutMs`. */
async function detailsOf(
  client: ContenderReader,
  holder: Contender,
  revision: number,
  timeoutMs: number,
): Promise<LockContender> {
  if (timeoutMs <= 0) return described(holder);
  const bound = boundReader(client, timeLeft({ timeoutMs }));
  const reader = {
    ...bound,
    list: (path: string, options: QueueRead) =>
      bound.list(path, { ...options, limit: Math.min(options.limit ?? SURVEY_NODES, SURVEY_NODES) }),
    timeline: () => shared(timelines, client, "", bound.timeline),
  };
  let known = holder;
  const add = ([more]: readonly Contender[]): void => {
    known = { ...known, ...more };
  };
  const reads = [withOwners(reader, [holder]), withTimes(reader, [holder], revision, readSince(revision))];
  await within(Promise.allSettled(reads.map((read) => read.then(add))), "", {}, timeoutMs).catch(
    () => undefined,
  );
  return described(known);
}

/** Joins the client's read of this name if it is in progress, and otherwise starts it. */
function shared<Result>(
  running: WeakMap<ContenderReader, Map<string, Promise<Result>>>,
  client: ContenderReader,
  name: string,
  start: () => Promise<Result>,
): Promise<Result> {
  const reads = running.get(client) ?? new Map<string, Promise<Result>>();
  const read = reads.get(name) ?? start().finally(() => reads.delete(name));
  running.set(client, reads.set(name, read));
  return read;
}
