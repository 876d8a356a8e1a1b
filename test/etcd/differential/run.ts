import type { MessageInitShape } from "@bufbuild/protobuf";
import type { ServiceError } from "@grpc/grpc-js";
import type { WatchCreateRequestSchema } from "@quorate/proto/etcd";
import type { EtcdClient, WatchCall } from "../etcd-client.js";
import { rebased, type Step } from "./steps.js";

/**
 * What a server answered to each step, and what each watch was told, with revisions and leases as the steps
 * have them.
 */
export interface Transcript {
  readonly answers: readonly unknown[];
  /** The first watch is one of everything. */
  readonly watches: readonly unknown[];
}

const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) } as const;
/** Written at the end of a run. */
const last = Buffer.from("zz-last");
let runs = 0n;

/** Empties a store and asks it the steps. */
export async function transcriptOf(client: EtcdClient, steps: readonly Step[]): Promise<Transcript> {
  // Above all ids that either server chooses by itself.
  runs += 1n;
  const firstLease = 1_000_000_000n + 10n * runs;
  await client.call("put", { key: last });
  const { header } = await client.call("deleteRange", all);
  const base = header?.revision ?? 0n;
  const relative = (answer: unknown): unknown => plain(answer, base, firstLease);
  const watches = new Watches(client.watch());
  await watches.begin({ ...all, startRevision: base, prevKv: true });
  const answers: unknown[] = [];
  for (const step of steps) {
    const request = rebased(step.request, base, firstLease);
    const answer =
      step.kind === "watch"
        ? await watches.begin(request as never)
        : await answerTo(client, step.kind, request);
    answers.push(relative(answer));
  }
  const { header: end } = await client.call("put", { key: last });
  await watches.caughtUp(end?.revision ?? 0n);
  watches.end();
  for (const id of [1n, 2n, 3n])
    await client.call("leaseRevoke", { ID: firstLease + id }).catch(() => undefined);
  return { answers, watches: watches.told(base).map(relative) };
}

/** Milliseconds after which progress is asked for again: etcd answers only if no watch lags. */
const ASK_MS = 20;

/** Milliseconds after which a stream is cancelled that never tells progress. */
const SYNCED_WITHIN_MS = 20_000;

/** Watches on one stream. */
class Watches {
  readonly #call: WatchCall;

  constructor(call: WatchCall) {
    this.#call = call;
  }

  /** Resolves to the answer, once the watch has been told everything that had happened. */
  async begin(request: MessageInitShape<typeof WatchCreateRequestSchema>): Promise<unknown> {
    const before = this.#call.answers.filter(({ created }) => created).length;
    this.#call.send({ case: "createRequest", value: request as never });
    const answers = await this.#call.until((all) => all.filter(({ created }) => created).length > before);
    const {
      watchId = 0n,
      canceled,
      cancelReason,
      header,
    } = answers.filter(({ created }) => created)[before] ?? {};
    const start = request.startRevision ?? 0n;
    // Both servers tell no progress while a watch of the stream waits for its first revision.
    if (start > (header?.revision ?? 0n)) await this.#cancel(watchId);
    // Else a compaction might overtake it.
    else if (start !== 0n) await this.caughtUp(0n);
    return { watchId: Number(watchId), canceled, cancelReason };
  }

  async #cancel(id: bigint): Promise<void> {
    this.#call.send({ case: "cancelRequest", value: { watchId: id } as never });
    await this.#call.until((answers) => answers.some(({ watchId, canceled }) => watchId === id && canceled));
  }

  async caughtUp(revision: bigint): Promise<void> {
    const from = this.#call.answers.length;
    const ask = (): void => this.#call.send({ case: "progressRequest", value: {} as never });
    ask();
    const timer = setInterval(ask, ASK_MS);
    const late = setTimeout(() => this.#call.end(), SYNCED_WITHIN_MS);
    await this.#call.until((answers) =>
      answers
        .slice(from)
        .some(({ watchId, header }) => watchId === -1n && (header?.revision ?? 0n) >= revision),
    );
    clearInterval(timer);
    clearTimeout(late);
  }

  end(): void {
    this.#call.end();
  }

  /** What each watch was told after a revision, however many answers that took. */
  told(base: bigint): unknown[] {
    const byId = new Map<bigint, { events: unknown[]; ends: unknown[] }>();
    for (const { watchId, created, canceled, compactRevision, cancelReason, events } of this.#call.answers) {
      if (watchId === -1n) continue;
      const watch = byId.get(watchId) ?? { events: [], ends: [] };
      byId.set(watchId, watch);
      watch.events.push(...events.filter(({ kv }) => (kv?.modRevision ?? 0n) > base));
      if (canceled && !created) watch.ends.push({ compactRevision, cancelReason });
    }
    return [...byId]
      .sort(([one], [other]) => Number(one - other))
      .map(([id, watch]) => ({ id: Number(id), ...watch }));
  }
}

async function answerTo(
  client: EtcdClient,
  kind: Exclude<Step["kind"], "watch">,
  request: unknown,
): Promise<unknown> {
  try {
    if (kind === "keepAlive") return { TTL: await client.keepAlive((request as { readonly ID: bigint }).ID) };
    return await client.call(kind, request as never);
  } catch (error) {
    const { code, details } = error as ServiceError;
    return { code, details };
  }
}

/** An answer as it can be compared: without who gave it, and relative to the beginning of the run. */
function plain(answer: unknown, base: bigint, firstLease: bigint, name = ""): unknown {
  if (typeof answer === "bigint") {
    if (/revision$/i.test(name)) return answer === 0n ? 0 : Number(answer - base);
    if (name === "lease" || name === "ID") return answer === 0n ? 0 : Number(answer - firstLease);
    // Of what is left of a lease, one server may tell a second more than the other.
    if (name === "TTL" && answer > 0n) return 100 * Math.ceil(Number(answer) / 100);
    return Number(answer);
  }
  if (answer instanceof Uint8Array) return Buffer.from(answer).toString("latin1");
  if (Array.isArray(answer)) {
    const items = answer.map((each) => plain(each, base, firstLease, name));
    // etcd tells the keys of a lease in any order.
    return name === "keys" ? items.sort() : items;
  }
  if (typeof answer !== "object" || answer === null) return answer;
  return Object.fromEntries(
    Object.entries(answer)
      .filter(([key, value]) => !hidden.has(key) && value !== undefined)
      .map(([key, value]) => [key, plain(value, base, firstLease, key)]),
  );
}

const hidden = new Set(["$typeName", "$unknown", "clusterId", "memberId", "raftTerm"]);
