import { status } from "@grpc/grpc-js";
import {
  Election,
  KV,
  Lock,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
} from "#proto/etcd";
import { EtcdError } from "./call-error.ts";
import type { EtcdSession } from "./etcd-session.ts";
import { compareOf, opOf, rangeBelow, storedOf } from "./etcd-store.ts";
import { countDown, type Limits } from "./limits.ts";

/** A contender for a lock or an election. */
export interface Contender {
  readonly session: EtcdSession;
  /** The name of the lock or election. */
  readonly name: string;
  readonly lease: bigint;
}

/** The entry of a contender that was granted the lock or the leadership. */
export interface Granted {
  readonly path: string;
  /** The create revision of the entry, which is its fencing token; 0 if the entry no longer exists. */
  readonly token: number;
  readonly release: (limits: Limits) => Promise<unknown>;
}

/** A protocol that etcd clients use to acquire a lock or leadership. */
export interface QueueProtocol {
  /** The protocol's name, as recorded in histories. */
  readonly name: string;
  /** Waits until the contender is first. It may be called again with the same lease. */
  readonly acquire: (contender: Contender, limits: Limits) => Promise<Granted>;
  /**
   * Removes the contender's entry when the client stops waiting. Not needed for the Lock and Election
   * services, where the server removes it.
   */
  readonly withdraw?: (contender: Contender, limits: Limits) => Promise<unknown>;
}

/** The Lock service. */
export const lockService: QueueProtocol = {
  name: "Lock service",
  acquire: async ({ session: { connection, store }, name, lease }, limits) => {
    const { key } = await connection.call(Lock.method.lock, { name: Buffer.from(name), lease }, limits);
    const path = Buffer.from(key).toString();
    // The response does not include the create revision.
    const token = (await store.get(path, limits))?.createRevision ?? 0;
    return { path, token, release: (own) => connection.call(Lock.method.unlock, { key }, own) };
  },
};

/** The Election service. */
export const electionService: QueueProtocol = {
  name: "Election service",
  acquire: async ({ session: { connection }, name, lease }, limits) => {
    const request = { name: Buffer.from(name), lease, value: Buffer.from("candidate") };
    const { leader } = await connection.call(Election.method.campaign, request, limits);
    if (leader === undefined) throw new EtcdError(status.INTERNAL, "the response has no leader key");
    return {
      path: Buffer.from(leader.key).toString(),
      token: Number(leader.rev),
      release: (own) => connection.call(Election.method.resign, { leader }, own),
    };
  },
};

/**
 * The protocol of clientv3's `concurrency` package, which uses only KV and Watch: create the key
 * `NAME/<lease in hex>` unless it exists, and wait until no key below the name has a lower create revision.
 */
export const clientSideQueue: QueueProtocol = {
  name: "concurrency package",
  acquire: async (contender, limits) => {
    const left = countDown(limits);
    const path = entryOf(contender);
    const token = await enqueue(contender, left());
    await waitForPredecessors(contender, token, left);
    if ((await contender.session.store.get(path, left()))?.createRevision !== token) {
      throw new EtcdError(
        status.NOT_FOUND,
        "the client's queue entry was deleted while the client was waiting",
      );
    }
    return { path, token, release: (own) => dequeue(contender, own) };
  },
  withdraw: dequeue,
};

function entryOf({ name, lease }: Contender): string {
  return `${name}/${lease.toString(16)}`;
}

/** Resolves to the create revision of the contender's entry. */
async function enqueue(contender: Contender, limits: Limits): Promise<number> {
  const path = entryOf(contender);
  const { succeeded, header, responses } = await contender.session.connection.call(
    KV.method.txn,
    {
      compare: [compareOf({ kind: "createRevision", path, revision: 0 })],
      success: [opOf({ kind: "put", path, text: "", lease: contender.lease })],
      failure: [{ request: { case: "requestRange", value: { key: Buffer.from(path) } } }],
    },
    limits,
  );
  const read = responses[0]?.response;
  const existing = read?.case === "responseRange" ? read.value.kvs[0] : undefined;
  const revision = succeeded ? header?.revision : existing?.createRevision;
  if (revision === undefined) throw new EtcdError(status.INTERNAL, "the response has no revision");
  return Number(revision);
}

async function waitForPredecessors(
  { session, name }: Contender,
  token: number,
  left: () => Limits,
): Promise<void> {
  // No entry can precede revision 1, and a maximum create revision of 0 would mean no limit.
  if (token === 1) return;
  const predecessor = {
    ...rangeBelow(name),
    maxCreateRevision: BigInt(token - 1),
    sortTarget: SortTarget.CREATE,
    sortOrder: SortOrder.DESCEND,
    limit: 1n,
  };
  for (;;) {
    const { kvs, header } = await session.connection.call(KV.method.range, predecessor, left());
    const [before] = kvs.map(storedOf);
    if (before === undefined) return;
    const watched = { path: before.path, below: false, fromRevision: Number(header?.revision) };
    for await (const { text } of session.store.watch(watched, left())) if (text === null) break;
  }
}

function dequeue(contender: Contender, limits: Limits): Promise<unknown> {
  const request = { key: Buffer.from(entryOf(contender)) };
  return contender.session.connection.call(KV.method.deleteRange, request, limits);
}
