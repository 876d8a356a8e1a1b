import { create } from "@bufbuild/protobuf";
import { describe, expect, it, vi } from "vitest";
import {
  Consistency,
  codecOf,
  ErrorCode,
  GetRequestSchema,
  GrantRequestSchema,
  KeepAliveRequestSchema,
  ListRequestSchema,
  ListResponseSchema,
  type Operation,
  PutRequestSchema,
  RevokeRequestSchema,
  TxnRequestSchema,
  wireErrorCode,
} from "#proto";
import { bounds } from "../../bounds.ts";
import { nodeBounds } from "../../node/bounds.ts";
import { HeldHistory } from "../../node/maintenance/held-history.ts";
import type { ReadCallback } from "../../node/requests/reads.ts";
import { RevisionWaits } from "../../node/requests/revision-waits.ts";
import { operationBounds } from "../../operations/bounds.ts";
import { unlimited } from "../../operations/limits/limiters.ts";
import { partialNode } from "../../operations/node.test-support.ts";
import { Operations } from "../../operations/operations.ts";
import { type Origin, RequestClient } from "../../operations/origin.ts";
import { authKey, authValue, GROWTH_STOPPED_BYTES } from "../../state-machine/index.ts";
import { put, TestMachine, txn } from "../../state-machine/machine.test-support.ts";
import { toWireError } from "./errors.ts";
import { execute } from "./operation-call.ts";
import type { OpResponse } from "./responses/responses.ts";

const WAIT_MS = 700;

const originFor = (user: string): Origin => ({ client: new RequestClient({ user }, "", unlimited) });
const unnumbered = originFor("");

function send(
  operations: Operations,
  operation: Operation["operation"],
  origin: Origin,
  reply: (answer: OpResponse) => void,
): void {
  execute(operations, operation, origin, (answer) =>
    reply("code" in answer ? { case: "error", value: toWireError(answer) } : answer),
  );
}

/** Operations on a state that only the test advances, with a clock frozen at 0. */
function frozenOperations(t = new TestMachine()) {
  const waits = new RevisionWaits({ state: t.machine });
  let stop = (): void => undefined;
  const operations = new Operations(
    partialNode({
      machine: t.machine,
      memory: { freeBytes: Number.POSITIVE_INFINITY } as never,
      submit: (command, done) => done(t.command(command)),
      read: (fresh) => fresh(),
      afterApply: (read) => read(),
      readAt: (revision: number, waitMs: number, fresh: ReadCallback) => {
        if (t.machine.revision >= revision) fresh();
        else waits.add(revision, waitMs, fresh);
      },
      renewLeases: () => undefined,
      heldHistory: new HeldHistory(),
      onStop: (listener) => {
        stop = listener;
        return () => undefined;
      },
    }),
    WAIT_MS,
  );
  const answers: OpResponse[] = [];
  const get = (minRevision: bigint): void =>
    send(
      operations,
      {
        case: "get",
        value: create(GetRequestSchema, { path: "/a", consistency: Consistency.SERIALIZABLE, minRevision }),
      },
      unnumbered,
      (answer) => answers.push(answer),
    );
  return { t, waits, operations, answers, get, stop: () => stop() };
}

it("with space exhausted, new lease grants are rejected, but retried grants and revocations succeed", () => {
  const { t, operations } = frozenOperations();
  const ask = (operation: Operation["operation"], sessionId = 0, sequence = 0): string => {
    const answers: OpResponse[] = [];
    send(operations, operation, { ...unnumbered, sessionId, sequence }, (answer) => answers.push(answer));
    const [answer] = answers;
    return answer?.case === "error" ? (wireErrorCode(answer.value.code) ?? "") : (answer?.case ?? "");
  };
  const limitTo = (spaceBytesMax: number) =>
    t.run({ kind: "limits", spaceBytesMax, sessionResultBytesMax: 0 });
  const grant = { case: "grant", value: create(GrantRequestSchema, { ttlMs: 60_000n }) } as const;
  const [session, lease] = [t.session(), t.lease()];
  expect(ask(grant, session, 1)).toBe("grant");
  limitTo(GROWTH_STOPPED_BYTES);
  const { leaseCount } = t.machine;
  expect([ask(grant), ask(grant, session, 2), ask(grant, session, 1)]).toEqual([
    "SPACE_EXCEEDED",
    "SPACE_EXCEEDED",
    "grant",
  ]);
  expect(t.machine.leaseCount).toBe(leaseCount);
  const revoke = create(RevokeRequestSchema, { leaseId: BigInt(lease) });
  expect(ask({ case: "revoke", value: revoke }, session, 3)).toBe("revoke");
  limitTo(0);
  expect([ask(grant), ask(grant, session, 4)]).toEqual(["grant", "grant"]);
});

describe("a user who has used half of a cluster-wide limit", () => {
  const clusterLimits = { countMax: 6, resultBytesMax: 140_000 };
  const rule = { deny: false, rights: ["read", "write"], key: "", recursive: true } as const;

  /** The responses to operations of users without the administrator's role. */
  function asked() {
    const t = new TestMachine(clusterLimits, { inlineValueBytesMax: bounds.inlineValueBytesMax }).enableAuth(
      "root",
    );
    t.by("root", put(authKey("role", "some"), authValue<"role">({ administrator: false, rules: [rule] })));
    for (const id of ["anna", "bert"]) {
      t.by("root", put(authKey("user", id), authValue<"user">({ id, roles: ["some"] })));
    }
    const { operations } = frozenOperations(t);
    const ask = (user: string, numbers: Partial<Origin>, operation: Operation["operation"]): string => {
      const answers: OpResponse[] = [];
      send(operations, operation, { ...originFor(user), ...numbers }, (answer) => answers.push(answer));
      const [answer] = answers;
      return answer?.case === "error" ? (wireErrorCode(answer.value.code) ?? "") : (answer?.case ?? "");
    };
    const sessionOf = (user: string): number => {
      const granted = t.by(user, { kind: "grant", ttlMs: 60_000, lease: 0, session: true });
      return granted.kind === "grant" ? Number(granted.lease) : 0;
    };
    return { t, ask, sessionOf };
  }

  it("a user at the lease limit gets no new lease by any request, but retried grants succeed", () => {
    const { t, ask, sessionOf } = asked();
    const grant = { case: "grant", value: create(GrantRequestSchema, { ttlMs: 60_000n }) } as const;
    const sessionId = sessionOf("anna");
    expect(ask("anna", { sessionId, sequence: 1 }, grant)).toBe("grant");
    expect(ask("anna", {}, grant)).toBe("grant");
    expect(ask("anna", {}, grant)).toBe("LEASES_EXCEEDED");
    expect(ask("anna", { sessionId, sequence: 2 }, grant)).toBe("LEASES_EXCEEDED");
    expect(ask("anna", { sessionId, sequence: 1 }, grant)).toBe("grant");
    expect(t.machine.leasesAfter(0, Number.POSITIVE_INFINITY)).toHaveLength(3);
    const more = { kind: "grant", ttlMs: 1_000, lease: 0, session: true } as const;
    expect(ask("bert", {}, grant)).toBe("grant");
    t.flush();
    t.restart();
    expect(t.machine.auth.checkLeaseShare("anna", more)).toMatchObject({
      code: "LEASES_EXCEEDED",
    });
    expect(t.by("anna", { kind: "revoke", lease: sessionId })).toMatchObject({ kind: "done" });
    expect(t.machine.auth.checkLeaseShare("anna", more)).toBeUndefined();
  });

  it("a user at the retained-result limit cannot write on a session until results are acknowledged", () => {
    const { t, ask, sessionOf } = asked();
    const value = { path: "/a", value: Buffer.alloc(100_000), returnPrevious: true };
    const large = { case: "put", value: create(PutRequestSchema, value) } as const;
    const sessionId = sessionOf("anna");
    expect(ask("anna", { sessionId, sequence: 1 }, large)).toBe("put");
    expect(ask("anna", { sessionId, sequence: 2 }, large)).toBe("put");
    const { revision } = t.machine;
    expect(ask("anna", { sessionId, sequence: 3 }, large)).toBe("SESSION_FULL");
    expect(ask("anna", { sessionId, sequence: 2 }, large)).toBe("put");
    expect(t.machine.revision).toBe(revision);
    const small = { case: "put", value: create(PutRequestSchema, { path: "/small" }) } as const;
    expect(ask("anna", { sessionId: sessionOf("anna"), sequence: 1 }, small)).toBe("put");
    expect(ask("bert", { sessionId: sessionOf("bert"), sequence: 1 }, large)).toBe("put");
    expect(ask("anna", { sessionId, sequence: 4, lowestPending: 4 }, large)).toBe("SESSION_FULL");
    expect(ask("anna", { sessionId, sequence: 5, lowestPending: 5 }, large)).toBe("put");
  });

  it("pipelined writes rejected at the retained-result limit succeed when retried with the same sequence numbers", () => {
    const { ask, sessionOf } = asked();
    const value = create(PutRequestSchema, {
      path: "/a",
      value: Buffer.alloc(100_000),
      returnPrevious: true,
    });
    const sessionId = sessionOf("anna");
    const write = (sequence: number, lowestPending: number) =>
      ask("anna", { sessionId, sequence, lowestPending, after: sequence - 1 }, { case: "put", value });
    expect([1, 2, 3, 4].map((sequence) => write(sequence, 1))).toEqual([
      "put",
      "put",
      "SESSION_FULL",
      "SESSION_FULL",
    ]);
    // The first retry of each write acknowledges earlier results, which frees space for the second.
    expect([write(3, 3), write(3, 3)]).toEqual(["SESSION_FULL", "put"]);
    expect([write(4, 4), write(4, 4)]).toEqual(["SESSION_FULL", "put"]);
  });
});

it("limits concurrent transactions that scan many keys, without blocking other transactions", () => {
  vi.spyOn(operationBounds, "txnKeysMax", "get").mockReturnValue(250);
  const { t, operations } = frozenOperations();
  t.run(
    txn(
      [],
      Array.from({ length: 120 }, (_, i) => put(`/a/${i}`)),
      [],
    ),
  );
  const compares = (count: number) => ({
    case: "txn" as const,
    value: create(TxnRequestSchema, {
      compares: Array.from({ length: count }, () => ({
        path: "/a",
        recursive: true,
        target: { case: "leaseId" as const, value: 0n },
      })),
      then: [{ operation: { case: "put" as const, value: { path: "/b" } } }],
    }),
  });
  const waiting: (() => void)[] = [];
  const busy = new Operations(
    partialNode({
      machine: t.machine,
      read: () => undefined,
      readAt: () => undefined,
      renewLeases: () => undefined,
      heldHistory: new HeldHistory(),
      onStop: () => () => undefined,
      afterApply: (read) => read(),
      submit: (command, done) => void waiting.push(() => done(t.command(command))),
    }),
  );
  const answers: string[] = [];
  const ask = (asked: Operations, count: number): void =>
    send(asked, compares(count), unnumbered, (answer) => {
      answers.push(answer.case === "error" ? (wireErrorCode(answer.value.code) ?? "") : (answer.case ?? ""));
    });
  for (const count of [3, 2, 1, 0]) ask(busy, count);
  expect(answers).toEqual(["TOO_LARGE", "OVERLOADED"]);
  for (const answer of waiting.splice(0)) answer();
  expect(answers.slice(2)).toEqual(["txn", "txn"]);
  ask(operations, 2);
  expect(answers.at(-1)).toBe("txn");
});

describe("a serializable read with a minimal revision", () => {
  it("a read with a minimum revision completes as soon as the node reaches it, and not before", () => {
    const { t, waits, answers, get } = frozenOperations();
    t.run(put("/a", "1"));
    get(1n);
    expect(answers).toMatchObject([{ case: "get", value: { entry: { modRevision: 1 } } }]);
    get(3n);
    t.run(put("/a", "2"));
    waits.applied(t.machine);
    expect(answers).toHaveLength(1);
    t.run(put("/a", "3"));
    waits.applied(t.machine);
    expect(answers[1]).toMatchObject({ case: "get", value: { entry: { modRevision: 3 } } });
  });

  it("a read with a minimum revision times out with the node's current revision", () => {
    const { t, waits, answers, get } = frozenOperations();
    t.run(put("/a", "1"));
    get(2n);
    waits.tick(WAIT_MS - 1);
    expect(answers).toEqual([]);
    waits.tick(WAIT_MS);
    expect(answers).toMatchObject([
      { case: "error", value: { code: ErrorCode.FUTURE_REVISION, revision: 1n } },
    ]);
    t.run(put("/a", "2"));
    waits.applied(t.machine);
    expect(answers).toHaveLength(1);
  });

  it("a read with a minimum revision is rejected when too many are waiting", () => {
    vi.spyOn(nodeBounds, "pendingReadsMax", "get").mockReturnValue(1);
    const { answers, get } = frozenOperations();
    get(1n);
    get(1n);
    expect(answers).toMatchObject([{ case: "error", value: { code: ErrorCode.OVERLOADED } }]);
  });
});

it("a list returns a bounded page, and reports that more nodes exist", async () => {
  vi.spyOn(bounds, "listNodesMax", "get").mockReturnValue(3);
  const { t, operations, answers } = frozenOperations();
  for (const name of ["a", "b", "c", "d"]) t.run(put(`/d/${name}`));
  const list = (after: string, limit = 0n): void =>
    send(
      operations,
      { case: "list", value: create(ListRequestSchema, { path: "/d", after, limit }) },
      unnumbered,
      (answer) => answers.push(answer),
    );
  // The repeated request is served from the cache.
  for (const [after, limit] of [
    ["", 0n],
    ["/d/c", 0n],
    ["", 100n],
    ["", 0n],
  ] as const) {
    const before = answers.length;
    list(after, limit);
    // On a busy machine a list takes several event-loop iterations, and a concurrent one could overtake it.
    while (answers.length === before) await new Promise((resolve) => setImmediate(resolve));
  }
  const wire = codecOf(ListResponseSchema);
  const pages = answers.flatMap((answer) =>
    answer.case === "list" ? [wire.decode(wire.encode(answer.value))] : [],
  );
  expect(pages.map(({ nodes, more }) => [nodes.map(({ path }) => path), more])).toEqual([
    [["/d/a", "/d/b", "/d/c"], true],
    [["/d/d"], false],
    [["/d/a", "/d/b", "/d/c"], true],
    [["/d/a", "/d/b", "/d/c"], true],
  ]);
});

it("a stopping node fails queued reads without executing them", () => {
  const { t, operations, answers, stop } = frozenOperations();
  const read = vi.spyOn(t.machine, "read");
  // Each list uses the whole read budget of one iteration.
  vi.spyOn(performance, "now").mockImplementation(() => answers.length * bounds.readsTurnMs);
  const list = (): void =>
    send(
      operations,
      { case: "list", value: create(ListRequestSchema, { path: "/" }) },
      unnumbered,
      (answer) => answers.push(answer),
    );
  for (let i = 0; i < 3; i += 1) list();
  expect(answers).toMatchObject([{ case: "list" }]);
  stop();
  list();
  const stopping = { case: "error", value: { code: ErrorCode.UNAVAILABLE } };
  expect(answers.slice(1)).toMatchObject([stopping, stopping, stopping]);
  expect(read).toHaveBeenCalledTimes(1);
});

it("limits the number of leases in one keepalive", () => {
  vi.spyOn(operationBounds, "keepAliveLeasesMax", "get").mockReturnValue(2);
  const { operations, answers } = frozenOperations();
  const value = create(KeepAliveRequestSchema, { leaseIds: [1n, 2n, 3n] });
  send(operations, { case: "keepAlive", value }, unnumbered, (answer) => answers.push(answer));
  expect(answers).toMatchObject([{ case: "error", value: { code: ErrorCode.TOO_LARGE } }]);
});

it("a transaction that reuses another's sequence number fails without affecting later operations", () => {
  const { t, operations, answers } = frozenOperations();
  const kept = { kind: "txn", compares: [], then: [], otherwise: [] } as const;
  const session = t.run({ kind: "grant", ttlMs: 10_000, lease: 0, session: true });
  if (session.kind !== "grant") throw new Error("no session");
  const number = { sessionId: Number(session.lease), sequence: 1, lowestPending: 1 };
  t.command({ user: "", ...number, fence: undefined, body: { ...kept, then: [kept, kept] } });
  send(
    operations,
    {
      case: "txn",
      value: create(TxnRequestSchema, { then: [{ operation: { case: "put", value: { path: "/b" } } }] }),
    },
    { ...unnumbered, ...number },
    (answer) => answers.push(answer),
  );
  expect(answers).toMatchObject([{ case: "error", value: { code: ErrorCode.INTERNAL } }]);
});
