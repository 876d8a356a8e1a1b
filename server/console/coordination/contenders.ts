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
  /** Asks it to release what it holds, and says why. */
  readonly request: { readonly entry: Entry; readonly why: string } | undefined;
}

/** A lock, election, read-write lock or semaphore. */
export interface Contended {
  readonly key: string;
  readonly contenders: readonly Contender[];
}

/** An instance of a service. */
export interface Instance {
  readonly entry: Entry;
  readonly id: string;
  readonly address: string;
  readonly status: string;
  readonly metadata: string;
}

/**
 * The queue of a lock or election, or one of those below a read-write lock or semaphore, and the place in it.
 */
const queued = /^(.+?)(?:\/(read|write|held|turn))?\/(\d{16})$/;
/** A message that somebody has received. */
const claimed = /^(.+)\/messages\/(?:ready|later)-[^/]+\/\d{16}\/claim$/;

/** What `quorate lock` says about itself: who, and since when. */
const since = /^(.*) since (\d{4}-\d\d-\d\dT[\d:.]+Z)$/s;

/** Who holds what, and who waits for it, by the entries that leases keep. */
export function contendedIn(entries: readonly Entry[]): Contended[] {
  const requests = new Map(
    entries.flatMap((entry) => {
      const place = /^(.+\/\d{16})\/release$/.exec(entry.path)?.[1];
      return place === undefined ? [] : [[place, { entry, why: told(entry) }] as const];
    }),
  );
  const found = new Map<string, { readonly entry: Entry; readonly queue: string }[]>();
  for (const entry of entries) {
    const [, key, queue = "", revision] = queued.exec(entry.path) ?? [];
    // A sequential entry is named by the revision that created it; everything else is data.
    if (key === undefined || Number(revision) !== numberOf(entry.createRevision) || claimed.test(key))
      continue;
    const others = found.get(key) ?? [];
    others.push({ entry, queue });
    found.set(key, others);
  }
  return [...found].map(([key, queue]) => ({ key, contenders: inOrder(queue, requests) })).sort(byKey);
}

const byKey = (a: { readonly key: string }, b: { readonly key: string }): number => (a.key < b.key ? -1 : 1);

function inOrder(
  found: { readonly entry: Entry; readonly queue: string }[],
  requests: ReadonlyMap<string, Contender["request"]>,
): Contender[] {
  found.sort((a, b) => numberOf(a.entry.createRevision) - numberOf(b.entry.createRevision));
  const firstWriter = found.findIndex(({ queue }) => queue === "write");
  return found.map(({ entry, queue }, at) => {
    const isReading = queue === "read" && (firstWriter < 0 || at < firstWriter);
    const isFirst = at === 0 && queue !== "turn";
    const isHolding = queue === "held" || isReading || isFirst;
    const [, who = told(entry), came] = since.exec(told(entry)) ?? [];
    return {
      entry,
      isHolding,
      name: who || `session ${entry.leaseId ?? 0}`,
      cameMs: came === undefined ? undefined : Date.parse(came),
      mode: queue === "read" || queue === "write" ? queue : undefined,
      request: requests.get(entry.path),
    };
  });
}

/** The instances of services, by the path of the service. */
export function servicesIn(entries: readonly Entry[]): ReadonlyMap<string, readonly Instance[]> {
  const services = new Map<string, Instance[]>();
  for (const entry of entries) {
    const fields = fieldsOf(told(entry));
    const { address, status = "up", metadata = {} } = fields;
    if (typeof address !== "string" || address === "" || !("weight" in fields)) continue;
    const cut = entry.path.lastIndexOf("/");
    const service = entry.path.slice(0, cut);
    const about = Object.entries(Object(metadata)).map(([name, text]) => `${name}=${text}`);
    const instance = {
      entry,
      id: entry.path.slice(cut + 1),
      address,
      status: String(status),
      metadata: about.join(", "),
    };
    services.set(service, [...(services.get(service) ?? []), instance]);
  }
  return services;
}

function told({ value }: Entry): string {
  return textOf(bytesOf(value)) ?? "";
}

function fieldsOf(text: string): Readonly<Record<string, unknown>> {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === "object" && value !== null ? { ...value } : {};
  } catch {
    return {};
  }
}
