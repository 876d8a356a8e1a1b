import { allContenders, type ContenderEntry } from "#common/recipes/lock-contenders";
import { releaseRequestTarget } from "#common/recipes/lock-queues";
import { type Entry, numberOf } from "../api/messages.ts";
import { bytesOf, textOf } from "../keys/value.ts";

/** A holder or waiter of a lock. */
export interface Contender {
  readonly entry: Entry;
  readonly isHolding: boolean;
  /** The name that the client gave, or else its session. */
  readonly name: string;
  /** When it joined the queue, in Unix milliseconds, if it reported that. */
  readonly cameMs: number | undefined;
  /** The requested mode, for a read-write lock. */
  readonly mode: "read" | "write" | undefined;
  /** Whether it is a client of etcd's API, which does not read release requests. */
  readonly isEtcd: boolean;
  /** Set once the holder is known to be a detached lock. */
  readonly detached?: { readonly remainingMs: number };
  /** A pending request to release the lock, with its reason. */
  readonly request: { readonly entry: Entry; readonly why: string } | undefined;
}

/** A lock, election, read-write lock or semaphore. */
export interface Contended {
  readonly key: string;
  readonly contenders: readonly Contender[];
}

/** Matches the note that `quorate lock` writes: the owner and the start time. */
const since = /^(.*) since (\d{4}-\d\d-\d\dT[\d:.]+Z)$/s;

/** Derives the locks, with their holders and waiters, from leased entries. */
export function contendedIn(entries: readonly Entry[]): Contended[] {
  const requests = new Map(
    entries.flatMap((entry) => {
      const place = releaseRequestTarget(entry.path);
      return place === undefined ? [] : [[place, { entry, why: valueText(entry) }] as const];
    }),
  );
  const contenders = allContenders(entries.map(contenderEntry));
  return [...Map.groupBy(contenders, ({ key }) => key)].map(([key, queue]) => ({
    key,
    contenders: queue.map(({ entry: { entry }, state, kind, name }) => {
      const isEtcd = kind === "etcd";
      const [, who = name, came] = since.exec(name) ?? [];
      return {
        entry,
        isHolding: state === "holds",
        isEtcd,
        name: who || `${isEtcd ? "etcd client, lease" : "session"} ${entry.leaseId ?? 0}`,
        cameMs: came === undefined ? undefined : Date.parse(came),
        mode: kind === "read" || kind === "write" ? kind : undefined,
        request: requests.get(entry.path),
      };
    }),
  }));
}

/** Converts an entry for the rules that the command line uses too. */
function contenderEntry(entry: Entry): ContenderEntry & { readonly entry: Entry } {
  return {
    entry,
    path: entry.path,
    createRevision: numberOf(entry.createRevision),
    version: numberOf(entry.version),
    lease: numberOf(entry.leaseId),
    exactLease: entry.leaseId ?? "0",
    ...(entry.queued && { queued: true }),
    text: () => valueText(entry),
  };
}

/** Marks a holder as a detached lock, which has a lease in place of a session. */
export function asDetached(holder: Contender, remainingMs: number): Contender {
  const name = valueText(holder.entry) === "" ? `lease ${holder.entry.leaseId}` : holder.name;
  return { ...holder, name, detached: { remainingMs } };
}

function valueText({ value }: Entry): string {
  return textOf(bytesOf(value)) ?? "";
}
