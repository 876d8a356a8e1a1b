import type { MessageInitShape } from "@bufbuild/protobuf";
import {
  Compare_CompareResult as CompareResult,
  type CompareSchema,
  Compare_CompareTarget as CompareTarget,
  KV,
  type RequestOpSchema,
} from "#proto/etcd";
import type { EntrySeen } from "../../observation.ts";
import type { ClientContext } from "../client.ts";
import { registerPaths } from "../registers.ts";
import { bytesOf, EtcdClient, entryOf, prefixOf, revisionOf, textOf } from "./etcd-client.ts";

type Operation = MessageInitShape<typeof RequestOpSchema>;
type Comparison = MessageInitShape<typeof CompareSchema>;
type Action = (context: ClientContext, etcd: EtcdClient, path: string) => Promise<unknown>;

const actions: readonly Action[] = [read, read, readPast, list, put, put, remove, swap, swap, exchange];

/** Chance that a read is serializable. */
const SERIALIZABLE_CHANCE = 0.15;

/** Runs Range, Put, DeleteRange and Txn on the same registers as the SDK clients. */
export async function runEtcdRegisters(context: ClientContext): Promise<void> {
  const { random, thinkMs, stopping, sleep } = context;
  const etcd = new EtcdClient(context);
  while (!stopping()) {
    await sleep(random.exponential(thinkMs));
    if (!stopping()) await random.pick(actions)(context, etcd, random.pick(registerPaths));
  }
  etcd.close();
}

function someStaleness({ random }: ClientContext): { readonly minRevision: number } | undefined {
  return random.chance(SERIALIZABLE_CHANCE) ? { minRevision: 0 } : undefined;
}

/** Reads a register. Resolves to undefined on failure. */
async function read(
  context: ClientContext,
  etcd: EtcdClient,
  path: string,
  revision = 0,
): Promise<{ readonly entry: EntrySeen | undefined } | undefined> {
  const serializable = someStaleness(context);
  const answer = await context.recorder.call({ f: "get", path, serializable, revision }, async () => {
    const response = await etcd.call(KV.method.range, {
      key: bytesOf(path),
      serializable: serializable !== undefined,
      revision: BigInt(revision),
    });
    return { f: "get", entry: response.kvs.map(entryOf)[0], revision: revisionOf(response) };
  });
  return answer?.f === "get" ? answer : undefined;
}

/** Reads at a recent revision, which may have been compacted. */
async function readPast(context: ClientContext, etcd: EtcdClient, path: string): Promise<void> {
  await read(context, etcd, path, Math.max(1, context.recorder.revisionSeen - context.random.integer(0, 8)));
}

async function list(context: ClientContext, etcd: EtcdClient): Promise<void> {
  const serializable = someStaleness(context);
  await context.recorder.call({ f: "list", path: "/r", serializable }, async () => {
    const request = { ...prefixOf("/r"), serializable: serializable !== undefined };
    const response = await etcd.call(KV.method.range, request);
    return { f: "list", revision: revisionOf(response), entries: response.kvs.map(entryOf) };
  });
}

async function put({ recorder }: ClientContext, etcd: EtcdClient, path: string): Promise<void> {
  const value = recorder.freshValue();
  await recorder.call({ f: "put", path, value, fence: undefined }, async () => {
    const request = { key: bytesOf(path), value: bytesOf(value), prevKv: true };
    const response = await etcd.call(KV.method.put, request);
    const entry = response.prevKv && entryOf(response.prevKv);
    return { f: "put", revision: revisionOf(response), previous: { entry } };
  });
}

async function remove({ recorder }: ClientContext, etcd: EtcdClient, path: string): Promise<void> {
  await recorder.call({ f: "delete", path, fence: undefined }, async () => {
    const response = await etcd.call(KV.method.deleteRange, { key: bytesOf(path) });
    return { f: "delete", revision: revisionOf(response), deleted: Number(response.deleted) };
  });
}

async function swap(context: ClientContext, etcd: EtcdClient, path: string): Promise<void> {
  const before = await read(context, etcd, path);
  if (before === undefined) return;
  const from = before.entry && textOf(before.entry.value);
  const to = context.recorder.freshValue();
  const key = bytesOf(path);
  const holds: Comparison =
    from === undefined
      ? { key, target: CompareTarget.VERSION, targetUnion: { case: "version", value: 0n } }
      : { key, target: CompareTarget.VALUE, targetUnion: { case: "value", value: bytesOf(from) } };
  await context.recorder.call({ f: "cas", path, from, to }, async () => {
    const response = await etcd.call(KV.method.txn, { compare: [holds], success: [writeOf(path, to)] });
    return { f: "cas", swapped: response.succeeded, revision: revisionOf(response) };
  });
}

/** Writes two registers and reads the third, if the first has not changed since it was read. */
async function exchange(context: ClientContext, etcd: EtcdClient): Promise<void> {
  const { recorder, random } = context;
  const [first, second, third] = random.shuffled(registerPaths);
  if (first === undefined || second === undefined || third === undefined) return;
  const before = await read(context, etcd, first);
  if (before === undefined) return;
  const modRevision = before.entry?.modRevision ?? 0;
  const writes = [
    { path: first, value: recorder.freshValue() },
    { path: second, value: random.chance(0.8) ? recorder.freshValue() : undefined },
  ];
  const compares = [{ path: first, modRevision }];
  const get: Operation = { request: { case: "requestRange", value: { key: bytesOf(third) } } };
  // Express equality in two ways, to also test the translation of the other comparison operators.
  const compare = random.pick([
    [modified(first, CompareResult.EQUAL, modRevision)],
    [
      modified(first, CompareResult.GREATER, modRevision - 1),
      modified(first, CompareResult.LESS, modRevision + 1),
      modified(first, CompareResult.NOT_EQUAL, modRevision + 1),
    ],
  ]);
  await recorder.call({ f: "txn", compares, reads: [third], writes, fence: undefined }, async () => {
    const success = [get, ...writes.map(({ path, value }) => writeOf(path, value))];
    const response = await etcd.call(KV.method.txn, { compare, success, failure: [get] });
    const result = response.responses[0]?.response;
    const entry = result?.case === "responseRange" ? result.value.kvs.map(entryOf)[0] : undefined;
    return { f: "txn", succeeded: response.succeeded, revision: revisionOf(response), reads: [entry] };
  });
}

function modified(path: string, result: CompareResult, revision: number): Comparison {
  const targetUnion = { case: "modRevision", value: BigInt(revision) } as const;
  return { key: bytesOf(path), result, target: CompareTarget.MOD, targetUnion };
}

/** Builds a put, or a delete if `value` is undefined. */
function writeOf(path: string, value: string | undefined): Operation {
  const key = bytesOf(path);
  return value === undefined
    ? { request: { case: "requestDeleteRange", value: { key } } }
    : { request: { case: "requestPut", value: { key, value: bytesOf(value) } } };
}
