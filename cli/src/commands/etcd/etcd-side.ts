import type { RangeRequest, RequestOp, TxnResponse } from "#proto/etcd";
import { TXN_OPS_MAX } from "../keys/bounds.ts";
import { ChangeInbox } from "./change-inbox.ts";
import type { CopyLease } from "./copy-lease.ts";
import { type EtcdClient, rangeRequest } from "./etcd-client.ts";
import { type EtcdChange, EtcdWatch, putOf } from "./etcd-watch.ts";
import { type KeyRange, single } from "./key-range.ts";
import { type Checkpoint, isLeased, type MirrorKeys, type MirrorSide, POLL_MS } from "./mirror-side.ts";

/**
 * The etcd side of the mirror. Its watch delivers whole revisions, so a revision that writes the checkpoint
 * key is known to be the mirror's own.
 */
export class EtcdSide implements MirrorSide, Disposable {
  readonly #etcd: EtcdClient;
  readonly #keys: MirrorKeys;
  readonly #lease: CopyLease;
  readonly #inbox: ChangeInbox<EtcdWatch>;
  #revision: number;

  /** Watches a range, starting at revision `from`. */
  constructor(etcd: EtcdClient, range: KeyRange, keys: MirrorKeys, lease: CopyLease, from: number) {
    this.#etcd = etcd;
    this.#keys = keys;
    this.#lease = lease;
    this.#revision = from - 1;
    this.#inbox = new ChangeInbox(new EtcdWatch(etcd, range, from));
  }

  take(): { readonly changes: readonly EtcdChange[]; readonly revision: number } {
    const received = this.#inbox.take();
    const changes = received.flatMap((each) => each.changes);
    const own = new Set(
      changes.flatMap(({ key, value, revision }) =>
        this.#keys.checkpoint.equals(key) && value !== undefined ? [revision] : [],
      ),
    );
    this.#revision = received.at(-1)?.revision ?? this.#revision;
    return { changes: changes.filter(({ revision }) => !own.has(revision)), revision: this.#revision };
  }

  async wait(signal: AbortSignal): Promise<void> {
    await this.#inbox.wait(POLL_MS, signal);
  }

  async read(keys: readonly Uint8Array[]): Promise<readonly (EtcdChange | undefined)[]> {
    const present: (EtcdChange | undefined)[] = [];
    for (let at = 0; at < keys.length; at += TXN_OPS_MAX) {
      const success = keys.slice(at, at + TXN_OPS_MAX).map((key) => rangeOf(rangeRequest(single(key))));
      for (const { response } of (await this.#txn(success)).responses) {
        const entry = response.case === "responseRange" ? response.value.kvs[0] : undefined;
        present.push(entry && putOf(entry));
      }
    }
    return present;
  }

  async write(changes: readonly EtcdChange[], checkpoint: Checkpoint): Promise<void> {
    await this.#lease.use(changes.some(isLeased), async (lease) => {
      await this.#txn([
        put(this.#keys.checkpoint, Buffer.from(JSON.stringify(checkpoint)), 0n),
        ...(lease === 0n ? [] : [put(this.#keys.marker, new Uint8Array(0), lease)]),
        ...changes.map((change) => operationOf(change, lease)),
      ]);
    });
  }

  #txn(success: RequestOp[]): Promise<TxnResponse> {
    return this.#etcd.txn({ $typeName: "etcdserverpb.TxnRequest", compare: [], success, failure: [] });
  }

  [Symbol.dispose](): void {
    this.#inbox.watch.end();
  }
}

function operationOf({ key, value, lease }: EtcdChange, copyLease: bigint): RequestOp {
  if (value !== undefined) return put(key, value, lease === 0n ? 0n : copyLease);
  const $typeName = "etcdserverpb.DeleteRangeRequest";
  const request = { $typeName, key, rangeEnd: new Uint8Array(0), prevKv: false } as const;
  return { $typeName: "etcdserverpb.RequestOp", request: { case: "requestDeleteRange", value: request } };
}

function put(key: Uint8Array, value: Uint8Array, lease: bigint): RequestOp {
  const request = {
    $typeName: "etcdserverpb.PutRequest",
    ...{ key, value, lease, prevKv: false, ignoreValue: false, ignoreLease: false },
  } as const;
  return { $typeName: "etcdserverpb.RequestOp", request: { case: "requestPut", value: request } };
}

function rangeOf(value: RangeRequest): RequestOp {
  return { $typeName: "etcdserverpb.RequestOp", request: { case: "requestRange", value } };
}
