import type { MessageInitShape } from "@bufbuild/protobuf";
import { status } from "@grpc/grpc-js";
import {
  type CompareSchema,
  Event_EventType as EventType,
  type KeyValue,
  KV,
  Lease,
  type RequestOpSchema,
  Compare_CompareTarget as Target,
  Watch,
} from "#proto/etcd";
import { EtcdError } from "./call-error.ts";
import type { GrpcConnection } from "./grpc-connection.ts";
import type { Condition, Store, Stored, Write } from "./store.ts";

/** Implements Store on the etcd API. */
export function etcdStore(etcd: GrpcConnection): Store {
  return {
    get: async (path, limits, revision = 0) => {
      const request = { key: Buffer.from(path), revision: BigInt(revision) };
      return (await etcd.call(KV.method.range, request, limits)).kvs.map(storedOf)[0];
    },
    getBelow: async (path, limits) =>
      (await etcd.call(KV.method.range, rangeBelow(path), limits)).kvs.map(storedOf),
    put: async (path, text, limits) => {
      await etcd.call(KV.method.put, { key: Buffer.from(path), value: Buffer.from(text) }, limits);
    },
    txn: async (conditions, writes, limits) => {
      const request = { compare: conditions.map(compareOf), success: writes.map(opOf) };
      return (await etcd.call(KV.method.txn, request, limits)).succeeded;
    },
    grantLease: async (ttlMs, limits) =>
      (await etcd.call(Lease.method.leaseGrant, { TTL: BigInt(ttlMs / 1_000) }, limits)).ID,
    renewLease: async (lease, limits) => {
      for await (const { TTL } of etcd.stream(Lease.method.leaseKeepAlive, { ID: lease }, limits)) {
        if (TTL <= 0n) throw new EtcdError(status.NOT_FOUND, "the lease has expired");
        return;
      }
    },
    async *watch({ path, below, fromRevision }, limits) {
      const range = below ? rangeBelow(path) : { key: Buffer.from(path) };
      const value = { ...range, startRevision: BigInt(fromRevision) };
      const request = { requestUnion: { case: "createRequest", value } } as const;
      for await (const response of etcd.stream(Watch.method.watch, request, limits)) {
        if (response.canceled) {
          const reason = response.cancelReason || `compacted at revision ${response.compactRevision}`;
          throw new EtcdError(status.OUT_OF_RANGE, `the server cancelled the watch: ${reason}`);
        }
        for (const { type, kv } of response.events) {
          if (kv === undefined) throw new EtcdError(status.INTERNAL, "a watch event has no key");
          const { path: changed, text, modRevision } = storedOf(kv);
          yield { path: changed, revision: modRevision, text: type === EventType.DELETE ? null : text };
        }
      }
    },
  };
}

/** The range of the keys that start with the path and a slash. */
export function rangeBelow(path: string): { readonly key: Uint8Array; readonly rangeEnd: Uint8Array } {
  return { key: Buffer.from(`${path}/`), rangeEnd: Buffer.from(`${path}0`) };
}

/** Decodes a key-value pair from a response. */
export function storedOf({ key, value, createRevision, modRevision }: KeyValue): Stored {
  return {
    path: Buffer.from(key).toString(),
    text: Buffer.from(value).toString(),
    createRevision: Number(createRevision),
    modRevision: Number(modRevision),
  };
}

/** Encodes a condition. The default comparison is for equality. */
export function compareOf(condition: Condition): MessageInitShape<typeof CompareSchema> {
  const key = Buffer.from(condition.path);
  if (condition.kind !== "text") {
    const target = condition.kind === "createRevision" ? Target.CREATE : Target.MOD;
    return { key, target, targetUnion: { case: condition.kind, value: BigInt(condition.revision) } };
  }
  if (condition.text === null)
    return compareOf({ kind: "createRevision", path: condition.path, revision: 0 });
  return { key, target: Target.VALUE, targetUnion: { case: "value", value: Buffer.from(condition.text) } };
}

/** Encodes a write. */
export function opOf(write: Write): MessageInitShape<typeof RequestOpSchema> {
  if (write.kind === "deleteBelow") {
    return { request: { case: "requestDeleteRange", value: rangeBelow(write.path) } };
  }
  const value = { key: Buffer.from(write.path), value: Buffer.from(write.text), lease: write.lease ?? 0n };
  return { request: { case: "requestPut", value } };
}
