import { create, type DescMessage, type MessageInitShape, type MessageShape } from "@bufbuild/protobuf";
import { beforeEach, describe, expect, it } from "vitest";
import type { Written } from "#proto";
import {
  type KV,
  type Lease,
  RangeRequest_SortOrder as Order,
  RangeRequest_SortTarget as Target,
} from "#proto/etcd";
import { HeldHistory } from "../../node/maintenance/held-history.ts";
import { unlimited } from "../../operations/limits/limiters.ts";
import { Operations } from "../../operations/operations.ts";
import { RequestClient } from "../../operations/origin.ts";
import { SESSIONLESS_LOADED_BYTES_MAX } from "../../state-machine/limits.ts";
import { put as putCommand, TestMachine } from "../../state-machine/machine.test-support.ts";
import { Headers } from "./header.ts";
import { keyFromEtcd } from "./keys.ts";
import { kvMethods } from "./kv/kv-methods.ts";
import { leaseMethods } from "./lease/lease-methods.ts";
import type { UnaryMethod } from "./method.ts";
import { toEtcdError } from "./serving.ts";

const bytes = (text: string): Uint8Array => Buffer.from(text, "latin1");
const client = new RequestClient({ user: "" }, "127.0.0.1:1", unlimited);

let state: TestMachine;
let methods: UnaryMethod[];

beforeEach(() => {
  state = new TestMachine({}, { inlineValueBytesMax: 1_024 });
  const node = {
    machine: state.machine,
    status: { id: 2, term: 3 },
    submit: (command: never, done: (result: unknown) => void) => done(state.command(command)),
    read: (fresh: () => void) => fresh(),
    readAt: (_revision: number, _waitMs: number, fresh: () => void) => fresh(),
    afterApply: (read: () => void) => read(),
    renewLeases: (leases: readonly number[], _isQuestion: boolean, done: (leftMs: number[]) => void) =>
      done(leases.map((id) => state.machine.leaseInfo(id)?.ttlMs ?? 0)),
    heldHistory: new HeldHistory(),
    onStop: () => () => undefined,
  } as unknown as ConstructorParameters<typeof Operations>[0] & ConstructorParameters<typeof Headers>[0];
  const operations = new Operations(node);
  const headers = new Headers(node, operations.state, 1);
  methods = [...kvMethods(operations, headers), ...leaseMethods(operations, headers, 2)];
});

type Unary = typeof KV.method & Omit<typeof Lease.method, "leaseKeepAlive">;

/** Calls a method as the transport would. Returns the message of an error. */
async function ask<Name extends keyof Unary>(
  name: Name,
  request: MessageInitShape<Unary[Name]["input"]>,
): Promise<Written<MessageShape<Unary[Name]["output"]>>> {
  const method = methods.find(({ desc }) => desc.localName === name);
  if (method === undefined) throw new Error(`there is no ${name}`);
  const message = create(method.desc.input as DescMessage, request as never);
  const answer = await method.serve(message, client).catch((thrown: unknown) => {
    throw new Error(toEtcdError(thrown).message);
  });
  return answer as Written<MessageShape<Unary[Name]["output"]>>;
}

const put = (key: string, value = "1", more = {}) =>
  ask("put", { key: bytes(key), value: bytes(value), ...more });
const range = async (key: string, end = "", more = {}) => {
  const answer = await ask("range", { key: bytes(key), rangeEnd: bytes(end), ...more });
  return { ...answer, keys: answer.kvs.map((entry) => String(entry.key)) };
};

describe("a range", () => {
  beforeEach(async () => {
    for (const key of ["/a/2", "/a/1", "/b", "foo", "foo"]) await put(key);
  });

  it("a range excludes its end, may be unbounded, and is empty if the end precedes the key", async () => {
    expect((await range("/a/1", "/b")).keys).toEqual(["/a/1", "/a/2"]);
    expect((await range("/b", "\0")).keys).toEqual(["/b", "foo"]);
    expect((await range("/b", "/a")).keys).toEqual([]);
  });

  it("a range is sorted and filtered before the limit applies, and counts all keys", async () => {
    const newest = { sortOrder: Order.DESCEND, sortTarget: Target.MOD, limit: 1n };
    expect(await range("\0", "\0", newest)).toMatchObject({ keys: ["foo"], more: true, count: 4 });
    expect(await range("\0", "\0", { minModRevision: 3n, limit: 1n })).toMatchObject({
      keys: ["/b"],
      more: true,
      count: 4,
    });
    expect(await range("\0", "\0", { limit: 4n })).toMatchObject({ more: false, count: 4 });
  });

  it("a range can read a past revision until it is compacted", async () => {
    expect((await range("/a/2", "", { revision: 4n })).kvs).toMatchObject([{ value: "1", version: 1 }]);
    await expect(range("foo", "", { revision: 9n })).rejects.toThrow(
      "etcdserver: mvcc: required revision is a future revision",
    );
    await ask("compact", { revision: 4n });
    await expect(range("foo", "", { revision: 3n })).rejects.toThrow(
      "etcdserver: mvcc: required revision has been compacted",
    );
  });
});

describe("a transaction", () => {
  const putRequest = (key: string) => ({
    request: { case: "requestPut" as const, value: { key: bytes(key) } },
  });

  it("a transaction applies all changes at one revision, which its responses report", async () => {
    const { header, responses } = await ask("txn", { success: [putRequest("a"), putRequest("b")] });
    expect(header).toMatchObject({ revision: 1, clusterId: 1, memberId: 2, raftTerm: 3 });
    expect(responses).toMatchObject([
      { response: { case: "responsePut" } },
      { response: { case: "responsePut" } },
    ]);
    expect((await range("a", "c")).kvs).toMatchObject([{ modRevision: 1 }, { modRevision: 1 }]);
  });

  it("a compare on a missing key fails for values, and treats numbers as 0", async () => {
    const compared = async (compare: object) =>
      (await ask("txn", { compare: [{ key: bytes("x"), ...compare }] })).succeeded;
    expect(await compared({ target: 3, result: 3, targetUnion: { case: "value", value: bytes("1") } })).toBe(
      false,
    );
    expect(await compared({ target: 1, result: 0, targetUnion: { case: "createRevision", value: 0n } })).toBe(
      true,
    );
    expect(await compared({ target: 2, result: 1, targetUnion: { case: "modRevision", value: 0n } })).toBe(
      false,
    );
    for (const key of ["y", "x"]) await put(key);
    const isAtTwo = { target: 2, result: 0, targetUnion: { case: "modRevision", value: 2n } };
    expect(await compared(isAtTwo)).toBe(true);
  });

  it("nested transactions share the operation limit of the outer one", async () => {
    const many = Array.from({ length: 100 }, (_, at) => putRequest(`k${at}`));
    const inner = (success: typeof many) => ({
      request: { case: "requestTxn" as const, value: { success } },
    });
    await ask("txn", { success: [inner(many)] });
    await expect(ask("txn", { success: [...many.slice(0, 40), inner(many)] })).rejects.toThrow(
      "etcdserver: too many operations in txn request",
    );
  });
});

describe("a lease", () => {
  it("revoking a lease deletes its keys, except those since put without the lease", async () => {
    expect(await ask("leaseGrant", { ID: 7n, TTL: 1n })).toMatchObject({ ID: 7, TTL: 2 });
    await put("a", "1", { lease: 7n });
    await put("b", "1", { lease: 7n });
    await put("b", "2");
    expect(await ask("leaseTimeToLive", { ID: 7n, keys: true })).toMatchObject({
      grantedTTL: 2,
      keys: ["a"],
    });
    await ask("leaseRevoke", { ID: 7n });
    expect((await range("a", "c")).keys).toEqual(["b"]);
  });

  it("a missing lease has a TTL of -1, and keys cannot be attached to it", async () => {
    expect(await ask("leaseTimeToLive", { ID: 9n })).toMatchObject({ TTL: -1, grantedTTL: 0 });
    await expect(put("a", "1", { lease: 9n })).rejects.toThrow("etcdserver: requested lease not found");
  });
});

describe("a write whose returned values exceed the read limit of one log entry", () => {
  const key = bytes("large");
  const write = { request: { case: "requestPut", value: { key: bytes("other") } } } as const;
  const read = { request: { case: "requestRange", value: { key } } } as const;

  it.each([
    ["put", () => put("large", "new", { prevKv: true })],
    ["deleteRange", () => ask("deleteRange", { key, prevKv: true })],
    ["txn", () => ask("txn", { success: [write, read] })],
  ])(
    "a write with an oversized result is applied, and returns an error instead of empty values: %s",
    async (_, call) => {
      await put("large", "v".repeat(5_000));
      await call();
      state.run(putCommand(keyFromEtcd(key), new Uint8Array(SESSIONLESS_LOADED_BYTES_MAX + 1)));
      const { revision } = state.machine;
      await expect(call().then(() => "a response")).rejects.toThrow(
        "the request was applied, but its response is too large",
      );
      expect(state.machine.revision).toBe(revision + 1);
    },
  );
});
