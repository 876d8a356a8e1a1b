import { create } from "@bufbuild/protobuf";
import { describe, expect, it } from "vitest";
import {
  CompareSchema,
  FenceSchema,
  GetRequestSchema,
  GrantRequestSchema,
  ListRequestSchema,
  LockKind,
  PutRequestSchema,
  TxnRequestSchema,
} from "#proto";
import { bounds } from "../../bounds.ts";
import { checkedGrant } from "../../operations/limits/mutation-bounds.ts";
import type { Txn } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { toFence, toGet, toGrant, toList, toPut, toTxn } from "./requests.ts";

type Target = "version" | "createRevision" | "modRevision" | "leaseId";

function compareWith(target: Target, value: bigint): unknown {
  const compare = create(CompareSchema, { path: "/a", target: { case: target, value } });
  return toTxn(create(TxnRequestSchema, { compares: [compare] }));
}

const entry = { path: "/a", sequential: true, leaseId: 1n };

/** Every numeric request field that becomes part of a command or a read. */
const numbers: Record<string, (value: bigint) => unknown> = {
  version: (value) => compareWith("version", value),
  createRevision: (value) => compareWith("createRevision", value),
  modRevision: (value) => compareWith("modRevision", value),
  "ttl of a grant": (value) => checkedGrant(toGrant(create(GrantRequestSchema, { ttlMs: value }))),
  "fencing token": (value) => toFence(create(FenceSchema, { key: "/a", token: value })),
  "token of a further lock": (value) =>
    toFence(
      create(FenceSchema, {
        locks: [
          { key: "/a", token: 1n },
          { key: "/b", token: value },
        ],
      }),
    ),
  "number of permits": (permits) =>
    toPut(
      create(PutRequestSchema, { ...entry, path: "/a/turn", lock: { kind: LockKind.SEMAPHORE, permits } }),
    ),
  "revision of a get": (value) => toGet(create(GetRequestSchema, { path: "/a", revision: value })),
  "revision of a list": (value) => toList(create(ListRequestSchema, { path: "/a", revision: value })),
  "limit of a list": (value) => toList(create(ListRequestSchema, { path: "/a", limit: value })),
};

describe.each(Object.entries(numbers))("the %s of a request", (_, translate) => {
  it.each([-1n, 2n ** 53n, 2n ** 63n - 1n, -(2n ** 63n)])(
    "rejects the out-of-range value %d in a numeric request field",
    (value) => {
      expect(() => translate(value)).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
    },
  );

  it("accepts an ordinary value in a numeric request field", () => {
    expect(() => translate(2_000n)).not.toThrow();
  });
});

it.each([-1n, 2n ** 53n, 2n ** 63n - 1n, -(2n ** 63n)])(
  "a request keeps the lease id %d exactly",
  (leaseId) => {
    const lease = String(leaseId);
    expect(toPut(create(PutRequestSchema, { path: "/a", leaseId }))).toMatchObject({ lease });
    expect(toGrant(create(GrantRequestSchema, { ttlMs: 5_000n, leaseId }))).toMatchObject({ lease });
    expect(compareWith("leaseId", leaseId)).toMatchObject({ compares: [{ target: { number: lease } }] });
  },
);

describe("a compare of a subtree", () => {
  const missing = (path: string): Txn => {
    const target = { case: "version", value: 0n } as const;
    const compare = create(CompareSchema, { path, recursive: true, target });
    return toTxn(create(TxnRequestSchema, { compares: [compare] }));
  };

  it.each(["/a-b", "/a.b", "/a b/c", "/a0", "/ab"])(
    "a subtree compare of /a does not cover %s",
    (sibling) => {
      const t = new TestMachine();
      t.run(put(sibling));
      expect(t.run(missing("/a"))).toMatchObject({ succeeded: true });
      expect(t.run(missing(sibling))).toMatchObject({ succeeded: false });
      expect(t.run(missing("/"))).toMatchObject({ succeeded: false });
    },
  );

  it.each(["/a", "/a/b", "/a/b/c"])("a subtree compare of /a covers %s", (key) => {
    const t = new TestMachine();
    expect(t.run(missing("/"))).toMatchObject({ succeeded: true });
    t.run(put(key));
    expect(t.run(missing("/a"))).toMatchObject({ succeeded: false });
  });
});

describe("a path", () => {
  it.each(["\0", "\u001f", "\u007f", "\u0080", "\u0085", "\u009f"])(
    "rejects a path with the control character %j",
    (character) => {
      expect(() => toGet(create(GetRequestSchema, { path: `/a${character}b` }))).toThrow(
        "must not contain control characters",
      );
    },
  );

  it.each([" ", "~", "\u00a0", "é", "\u{1f511}"])("accepts a path containing %j", (character) => {
    expect(() => toGet(create(GetRequestSchema, { path: `/a${character}b` }))).not.toThrow();
  });
});

describe("a put with `lock`", () => {
  it.each([
    ["/a", { kind: LockKind.UNSPECIFIED }, { kind: "mutex", permits: 0, onlyIfFree: false }],
    ["/a/read", { kind: LockKind.MUTEX, onlyIfFree: true }, { kind: "mutex", permits: 0, onlyIfFree: true }],
    ["/a/read", { kind: LockKind.READ }, { kind: "read" }],
    ["/a/write", { kind: LockKind.WRITE }, { kind: "write" }],
    ["/a/turn", { kind: LockKind.SEMAPHORE, permits: 3n }, { kind: "semaphore", permits: 3 }],
  ])("joins %s, also behind etcd clients", (path, given, lock) => {
    const command = toPut(create(PutRequestSchema, { ...entry, path, lock: given }));
    expect(command).toMatchObject({ key: path, lock, unlessEtcdQueued: undefined });
  });

  it.each([
    [{ sequential: false }, "must be sequential"],
    [{ leaseId: 0n }, "have a lease"],
    [{ lock: { kind: 9 } }, "unknown kind of lock 9"],
    [{ lock: { kind: LockKind.READ } }, "is KEY/read"],
    [{ path: "/read", lock: { kind: LockKind.READ } }, "is KEY/read"],
    [{ path: "/a/read", lock: { kind: LockKind.WRITE } }, "is KEY/write"],
    [{ path: "/a/held", lock: { kind: LockKind.SEMAPHORE, permits: 1n } }, "is KEY/turn"],
    [{ path: "/a/turn", lock: { kind: LockKind.SEMAPHORE } }, "a semaphore needs `permits`"],
    [{ lock: { permits: 1n } }, "no other kind of lock has any"],
  ])("is rejected if it is malformed (%#)", (fields, reason) => {
    expect(() => toPut(create(PutRequestSchema, { ...entry, lock: {}, ...fields }))).toThrow(
      expect.objectContaining({ code: "INVALID_ARGUMENT", message: expect.stringContaining(reason) }),
    );
  });

  it("is rejected in a transaction", () => {
    const otherwise = [{ operation: { case: "put", value: { ...entry, lock: {} } } }];
    expect(() => toTxn(create(TxnRequestSchema, { otherwise }))).toThrow("cannot be part of a transaction");
  });
});

it("a fence has a limited number of locks, each with its own rule", () => {
  const fenceOf = (locks: number) => {
    const others = Array.from({ length: locks - 1 }, (_, at) => ({ key: "/b", token: 2n, shared: at === 0 }));
    return toFence(create(FenceSchema, { locks: [{ key: "/a", token: 1n }, ...others] }));
  };
  expect(fenceOf(1)).toEqual({ key: "/a", token: 1, owner: "firstContender" });
  expect(fenceOf(3)).toMatchObject(fenceOf(1));
  expect(fenceOf(3).others).toEqual([
    { key: "/b", token: 2, owner: "anyQueued" },
    { key: "/b", token: 2, owner: "firstContender" },
  ]);
  expect(fenceOf(bounds.fenceLocksMax).others).toHaveLength(127);
  expect(() => fenceOf(bounds.fenceLocksMax + 1)).toThrow(expect.objectContaining({ code: "TOO_LARGE" }));
});

it.each([{ key: "/a" }, { token: 1n }, { shared: true }])(
  "a fence with locks must not also set %o",
  (own) => {
    const fence = create(FenceSchema, { ...own, locks: [{ key: "/b", token: 2n }] });
    expect(() => toFence(fence)).toThrow(expect.objectContaining({ code: "INVALID_ARGUMENT" }));
  },
);
