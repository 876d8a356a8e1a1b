import {
  Compare_CompareTarget as CompareTarget,
  Election,
  Event_EventType as EventType,
  KV,
  Lock,
  RangeRequest_SortOrder as SortOrder,
  RangeRequest_SortTarget as SortTarget,
  Watch,
} from "#proto/etcd";
import { DeadlineExceeded, SessionExpired } from "#sdk";
import { bytesOf, type EtcdClient, prefixOf, revisionOf, textOf } from "./etcd-client.ts";

/** An etcd client and the lease with which it queues for a lock or election. */
export interface Contender {
  readonly etcd: EtcdClient;
  readonly path: string;
  readonly lease: bigint;
}

/** What a contender knows about the lock or leadership that it was granted. */
export interface Grant {
  readonly key: string;
  /** The create revision of the key; undefined where the response does not contain it. */
  readonly token: number | undefined;
  /** The node that decided the grant, unless the client did. */
  readonly nodeId?: number;
  /** Releases the lock or leadership. A failed release may still take effect. */
  readonly release: () => Promise<unknown>;
  /** Publishes a new leader value. Present only for elections. */
  readonly proclaim?: () => Promise<unknown>;
}

/** A method of acquiring a lock or leadership. Rejects after about `withinMs`, and may be retried. */
export type Protocol = (contender: Contender, withinMs: number) => Promise<Grant>;

/** Acquires a lock through etcd's Lock service. */
export const lockService: Protocol = async ({ etcd, path, lease }, withinMs) => {
  const { key, header } = await etcd.call(Lock.method.lock, { name: bytesOf(path), lease }, withinMs);
  return {
    key: textOf(key),
    token: undefined,
    nodeId: Number(header?.memberId),
    release: () => etcd.call(Lock.method.unlock, { key }),
  };
};

/** Campaigns through etcd's Election service. */
export const electionService: Protocol = async ({ etcd, path, lease }, withinMs) => {
  const request = { name: bytesOf(path), lease, value: bytesOf("candidate") };
  const { leader, header } = await etcd.call(Election.method.campaign, request, withinMs);
  if (leader === undefined) throw new Error("a campaign succeeded without a leader");
  return {
    key: textOf(leader.key),
    token: Number(leader.rev),
    nodeId: Number(header?.memberId),
    release: () => etcd.call(Election.method.resign, { leader }),
    proclaim: () => etcd.call(Election.method.proclaim, { leader, value: bytesOf("leader") }),
  };
};

/**
 * Implements the protocol of clientv3's `concurrency` package with only KV and Watch: creates `<path>/<lease
 * in hex>` if absent, waits until all older keys under the path are deleted, and checks that its own key
 * still exists.
 */
export const clientSide: Protocol = async ({ etcd, path, lease }, withinMs) => {
  const untilMs = performance.now() + withinMs;
  const key = bytesOf(`${path}/${lease.toString(16)}`);
  const token = await enter(etcd, key, lease);
  // Stop at token 1: no key is older, and a maximum create revision of 0 would mean no limit.
  while (token > 1n) {
    const older = await etcd.call(KV.method.range, {
      ...prefixOf(path),
      maxCreateRevision: token - 1n,
      sortTarget: SortTarget.CREATE,
      sortOrder: SortOrder.DESCEND,
      limit: 1n,
    });
    const [predecessor] = older.kvs;
    if (predecessor === undefined) break;
    await waitForDelete(etcd, predecessor.key, revisionOf(older), untilMs - performance.now());
  }
  const { kvs } = await etcd.call(KV.method.range, { key });
  if (kvs[0]?.createRevision !== token) throw new SessionExpired("the entry was deleted during the wait");
  return { key: textOf(key), token: Number(token), release: () => etcd.call(KV.method.deleteRange, { key }) };
};

/** Creates the contender's key if absent, and returns its create revision. */
async function enter(etcd: EtcdClient, key: Uint8Array, lease: bigint): Promise<bigint> {
  const response = await etcd.call(KV.method.txn, {
    compare: [{ key, target: CompareTarget.CREATE, targetUnion: { case: "createRevision", value: 0n } }],
    success: [{ request: { case: "requestPut", value: { key, lease } } }],
    failure: [{ request: { case: "requestRange", value: { key } } }],
  });
  if (response.succeeded) return BigInt(revisionOf(response));
  const result = response.responses[0]?.response;
  const existing = result?.case === "responseRange" ? result.value.kvs[0] : undefined;
  if (existing === undefined) throw new Error("a transaction did not find the key that failed its compare");
  return existing.createRevision;
}

async function waitForDelete(etcd: EtcdClient, key: Uint8Array, from: number, withinMs: number) {
  let isDeleted = false;
  const stream = etcd.stream(Watch.method.watch, ({ events, canceled }) => {
    isDeleted ||= events.some(({ type }) => type === EventType.DELETE);
    if (isDeleted || canceled) stream.cancel();
  });
  stream.send({ requestUnion: { case: "createRequest", value: { key, startRevision: BigInt(from) } } });
  const timer = setTimeout(() => stream.cancel(), withinMs);
  await stream.ended;
  clearTimeout(timer);
  if (!isDeleted) throw new DeadlineExceeded("the predecessor was not deleted in time");
}
