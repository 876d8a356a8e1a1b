import { parseObject } from "@quorate/common/json";
import {
  holdersAmong,
  type QueueKind,
  queuePositionOf,
  releaseRequestTarget,
} from "@quorate/common/recipes/lock-queues";
import { isClaim } from "@quorate/common/recipes/message-queues";
import { type Entry, numberOf } from "../api/messages.js";
import { bytesOf, textOf } from "../keys/value.js";

/** One who holds something, or waits for it. */
export interface Contender {
  readonly entry: Entry;
  readonly isHolding: boolean;
  /** What it said about itself, or else its session. */
  readonly name: string;
  /** When it came, in milliseconds since 1970, if it said so. */
  readonly cameMs: number | undefined;
  /** What it wants of a read-write lock. */
  readonly mode: "read" | "write" | undefined;
  /** Whether it is a client of etcd's API, which does not read release requests. */
  readonly isEtcd: boolean;
  /** Asks it to release what it holds, and says why. */
  readonly request: { readonly entry: Entry; readonly why: string } | undefined;
}

/** A lock, election, read-write lock or semaphore. */
export interface Contended {
  readonly key: string;
  readonly contenders: readonly Contender[];
}

/** What `quorate lock` says about itself: who, and since when. */
const since = /^(.*) since (\d{4}-\d\d-\d\dT[\d:.]+Z)$/s;

/** Who holds what, and who waits for it, by the entries that leases keep. */
export function contendedIn(entries: readonly Entry[]): Contended[] {
  const requests = new Map(
    entries.flatMap((entry) => {
      const place = releaseRequestTarget(entry.path);
      return place === undefined ? [] : [[place, { entry, why: told(entry) }] as const];
    }),
  );
  const found = new Map<string, { readonly entry: Entry; readonly kind: QueueKind }[]>();
  for (const entry of entries) {
    const [createRevision, lease] = [numberOf(entry.createRevision), entry.leaseId ?? "0"];
    const position = queuePositionOf({
      path: entry.path,
      createRevision,
      lease,
      ...(entry.queued && { queued: true }),
    });
    if (position === undefined || isClaim(position.key)) continue;
    const { key, kind } = position;
    const others = found.get(key) ?? [];
    others.push({ entry, kind });
    found.set(key, others);
  }
  return [...found]
    .filter(([, queue]) => !queue.every(({ entry, kind }) => kind === "etcd" && isRegistration(entry)))
    .map(([key, queue]) => ({ key, contenders: inOrder(queue, requests) }))
    .sort(byKey);
}

/** etcd clients often name the instances of a service after their leases, too. */
function isRegistration(entry: Entry): boolean {
  const fields = parseObject(told(entry));
  return "address" in fields || "Addr" in fields;
}

const byKey = (a: { readonly key: string }, b: { readonly key: string }): number => (a.key < b.key ? -1 : 1);

function inOrder(
  found: { readonly entry: Entry; readonly kind: QueueKind }[],
  requests: ReadonlyMap<string, Contender["request"]>,
): Contender[] {
  found.sort((a, b) => numberOf(a.entry.createRevision) - numberOf(b.entry.createRevision));
  const holds = holdersAmong(found.map(({ kind }) => kind));
  return found.map(({ entry, kind }, at) => {
    const isEtcd = kind === "etcd";
    const [, who = told(entry), came] = since.exec(told(entry)) ?? [];
    return {
      entry,
      isHolding: holds[at] === true,
      isEtcd,
      name: who || `${isEtcd ? "etcd client, lease" : "session"} ${entry.leaseId ?? 0}`,
      cameMs: came === undefined ? undefined : Date.parse(came),
      mode: kind === "read" || kind === "write" ? kind : undefined,
      request: requests.get(entry.path),
    };
  });
}

function told({ value }: Entry): string {
  return textOf(bytesOf(value)) ?? "";
}
