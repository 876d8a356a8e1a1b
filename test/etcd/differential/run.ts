import { setTimeout as sleep } from "node:timers/promises";
import type { MessageInitShape } from "@bufbuild/protobuf";
import type { ServiceError } from "@grpc/grpc-js";
import type { WatchCreateRequestSchema } from "#proto/etcd";
import type { EtcdClient, UnaryName, WatchCall } from "../etcd-client.ts";
import { plain } from "./plain.ts";
import { type Contention, disarm, rebased, type Step } from "./steps.ts";

/**
 * A server's response to each step, and each watch's events, with revisions and lease IDs relative to the
 * run.
 */
export interface Transcript {
  readonly answers: readonly unknown[];
  /** The first watch covers all keys. */
  readonly watches: readonly unknown[];
}

/** The range of all keys. */
export const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) } as const;
/** Sentinel key written at the end of a run. */
const last = Buffer.from("zz-last");
/** The first lease ID of a run: small, around 2^53, near the 64-bit maximum, or negative. */
const firstLeases = [1_000_000_000n, 2n ** 53n - 2n, 2n ** 63n - 4n, -(2n ** 63n) - 1n];

/** Clears a store and runs the steps against it. */
export async function transcriptOf(client: EtcdClient, steps: readonly Step[]): Promise<Transcript> {
  const firstLease = firstLeases[steps.length % firstLeases.length] ?? 0n;
  await client.call("put", { key: last });
  const { header } = await client.call("deleteRange", all);
  const base = header?.revision ?? 0n;
  const relative = (answer: unknown): unknown => plain(answer, { base, firstLease });
  const watches = new Watches(client.watch());
  await watches.begin({ ...all, startRevision: base, prevKv: true });
  const answers: unknown[] = [];
  for (const step of steps) {
    const request = rebased(step.request, base, firstLease);
    const answer =
      step.kind === "watch"
        ? await watches.begin(request as never)
        : step.kind === "locks"
          ? await contend(client, request as Contention)
          : await answerTo(client, step.kind, request);
    answers.push(relative(answer));
  }
  await client.call("alarm", disarm);
  const { header: end } = await client.call("put", { key: last });
  await watches.caughtUp(end?.revision ?? 0n);
  watches.end();
  for (const id of [1n, 2n, 3n])
    await client.call("leaseRevoke", { ID: firstLease + id }).catch(() => undefined);
  return { answers, watches: watches.told(base).map(relative) };
}

/**
 * Runs two competing Lock calls and their releases, and returns all responses. Leaves the lock queue empty.
 */
async function contend(client: EtcdClient, { holder, waiter, revokes }: Contention): Promise<unknown[]> {
  const name = Buffer.from("/lock");
  // etcd's Lock service gives every error the status UNKNOWN: see server/src/api/etcd/README.md.
  const lock = (contender: Contention["holder"]): Promise<unknown> =>
    client.call("lock", { name, ...contender }).catch(({ details }: ServiceError) => ({ details }));
  const unlock = ({ lease }: Contention["holder"]): Promise<unknown> =>
    answerTo(client, "unlock", { key: Buffer.from(`/lock/${lease.toString(16)}`) });
  const queue = { key: Buffer.from("/lock/"), rangeEnd: Buffer.from("/lock0"), countOnly: true };
  const held = await lock(holder);
  const waited: unknown[] = [];
  const waiting = lock(waiter).then((answer) => waited.push(answer));
  while (waited.length === 0 && (await client.call("range", queue)).count < 2n) await sleep(2);
  const released = await (revokes ? answerTo(client, "leaseRevoke", { ID: holder.lease }) : unlock(holder));
  await waiting;
  return [held, released, ...waited, await unlock(waiter)];
}

/** Milliseconds between progress requests. etcd responds only when no watch lags. */
const PROGRESS_REQUEST_MS = 20;

/** Milliseconds after which a stream that reports no progress is cancelled. */
const SYNCED_WITHIN_MS = 20_000;

/** A set of watches that share one stream. */
class Watches {
  readonly #call: WatchCall;
  readonly #compacted = new Set<unknown>();

  constructor(call: WatchCall) {
    this.#call = call;
  }

  /** Creates a watch, and resolves with the response once it has received all past events. */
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
    // Neither server reports progress while a watch on the stream waits for its start revision.
    if (start > (header?.revision ?? 0n)) await this.#cancel(watchId);
    // Wait for the watch to catch up, or a compaction might overtake it.
    else if (start !== 0n) await this.caughtUp(0n);
    return { watchId: Number(watchId), canceled, cancelReason };
  }

  async #cancel(id: bigint): Promise<void> {
    this.#call.send({ case: "cancelRequest", value: { watchId: id } as never });
    await this.#call.until((answers) => answers.some(({ watchId, canceled }) => watchId === id && canceled));
  }

  /** etcd keeps a compacted watch until it is cancelled, and reports no progress meanwhile. */
  #cancelCompacted(): void {
    for (const answer of this.#call.answers) {
      if (answer.compactRevision === 0n || this.#compacted.has(answer)) continue;
      this.#compacted.add(answer);
      this.#call.send({ case: "cancelRequest", value: { watchId: answer.watchId } as never });
    }
  }

  async caughtUp(revision: bigint): Promise<void> {
    const from = this.#call.answers.length;
    const ask = (): void => {
      this.#cancelCompacted();
      this.#call.send({ case: "progressRequest", value: {} as never });
    };
    ask();
    const timer = setInterval(ask, PROGRESS_REQUEST_MS);
    const late = setTimeout(() => this.#call.end(), SYNCED_WITHIN_MS);
    try {
      await this.#call.until((answers) =>
        answers
          .slice(from)
          .some(({ watchId, header }) => watchId === -1n && (header?.revision ?? 0n) >= revision),
      );
    } finally {
      clearInterval(timer);
      clearTimeout(late);
    }
  }

  end(): void {
    this.#call.end();
  }

  /** The events that each watch received after a revision, regardless of how they were batched. */
  told(base: bigint): unknown[] {
    const byId = new Map<bigint, { events: unknown[]; ends: unknown[] }>();
    const compacted = new Set<bigint>();
    for (const { watchId, created, canceled, compactRevision, cancelReason, events } of this.#call.answers) {
      if (watchId === -1n) continue;
      const watch = byId.get(watchId) ?? { events: [], ends: [] };
      byId.set(watchId, watch);
      watch.events.push(...events.filter(({ kv }) => (kv?.modRevision ?? 0n) > base));
      // etcd acknowledges the cancellation of a compacted watch, whereas Quorate has already removed that
      // watch.
      if (canceled && !created && !compacted.delete(watchId))
        watch.ends.push({ compactRevision, cancelReason });
      if (created) compacted.delete(watchId);
      if (compactRevision !== 0n) compacted.add(watchId);
    }
    return [...byId]
      .sort(([one], [other]) => Number(one - other))
      .map(([id, watch]) => ({ id: Number(id), ...watch }));
  }
}

/** The response to a call, or its error. */
export async function answerTo(
  client: EtcdClient,
  kind: UnaryName | "keepAlive",
  request: unknown,
): Promise<unknown> {
  try {
    if (kind === "keepAlive") return { TTL: await client.keepAlive((request as { readonly ID: bigint }).ID) };
    return await client.call(kind, request as never);
  } catch (error) {
    return refusalOf(error);
  }
}

/** The fields of an error that are compared. */
export function refusalOf(error: unknown): unknown {
  const { code, details } = error as ServiceError;
  return { code, details };
}
