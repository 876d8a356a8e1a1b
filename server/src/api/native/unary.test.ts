import { create } from "@bufbuild/protobuf";
import { Metadata, type ServerUnaryCall, type ServiceError } from "@grpc/grpc-js";
import { describe, expect, it, vi } from "vitest";
import { GrantRequestSchema, ListRequestSchema, RevokeRequestSchema } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import { HeldHistory } from "../../node/maintenance/held-history.ts";
import { partialNode } from "../../operations/node.test-support.ts";
import { Operations } from "../../operations/operations.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { unary } from "./unary.ts";

/** Creates the handlers for a node that applies commands immediately. */
function served() {
  const t = new TestMachine();
  const operations = new Operations(
    partialNode({
      machine: t.machine,
      submit: (command, done) => done(t.command(command)),
      read: (fresh) => fresh(),
      readAt: (_revision, _patienceMs, fresh) => fresh(),
      afterApply: (read) => read(),
      renewLeases: () => undefined,
      heldHistory: new HeldHistory(),
      onStop: () => () => undefined,
    }),
  );
  const call = <Request, Response>(
    handler: (call: ServerUnaryCall<Request, Response>, done: (e: unknown, r?: unknown) => void) => void,
    request: Request,
  ): { code?: string; response?: unknown } => {
    let answer: { code?: string; response?: unknown } = {};
    handler(
      { request, metadata: new Metadata() } as unknown as ServerUnaryCall<Request, Response>,
      (error, response) => {
        answer =
          error === null
            ? { response }
            : { code: String((error as ServiceError).metadata.get("quorate-error")[0]) };
      },
    );
    return answer;
  };
  return { t, operations, call };
}

describe("a unary call about leases", () => {
  it("a unary lease call retried with the same sequence number is applied once", () => {
    const { t, operations, call } = served();
    const sessionId = BigInt(t.session());
    const grant = create(GrantRequestSchema, {
      ttlMs: 60_000n,
      exactlyOnce: { sessionId, sequence: 1n, lowestPending: 1n },
    });
    const first = call(unary(operations, "grant"), grant);
    expect(first.response).toMatchObject({ ttlMs: 60_000 });
    expect(call(unary(operations, "grant"), grant)).toEqual(first);
    expect(t.machine.leasesAfter(0, Number.POSITIVE_INFINITY)).toHaveLength(2);
    const { leaseId } = first.response as { leaseId: bigint };
    const revoke = create(RevokeRequestSchema, {
      leaseId,
      exactlyOnce: { sessionId, sequence: 2n, lowestPending: 2n },
    });
    const revoked = call(unary(operations, "revoke"), revoke);
    expect(revoked.response).toBeDefined();
    expect(call(unary(operations, "revoke"), revoke)).toEqual(revoked);
  });

  it("a unary lease call is rejected if its fence is not held", () => {
    const { t, operations, call } = served();
    const held = t.run(put("/lock", "me", { sequential: true }));
    const token = held.kind === "put" ? BigInt(held.revision) : 0n;
    const lease = BigInt(t.lease());
    const fence = (offset: bigint) => ({ key: "/lock", token: token + offset });
    const grant = (offset: bigint) =>
      call(unary(operations, "grant"), create(GrantRequestSchema, { ttlMs: 5_000n, fence: fence(offset) }));
    const revoke = (offset: bigint) =>
      call(
        unary(operations, "revoke"),
        create(RevokeRequestSchema, { leaseId: lease, fence: fence(offset) }),
      );
    expect([grant(1n), revoke(1n)]).toEqual([{ code: "FENCED" }, { code: "FENCED" }]);
    expect(t.machine.leasesAfter(0, Number.POSITIVE_INFINITY)).toHaveLength(1);
    expect(grant(0n).response).toBeDefined();
    expect(revoke(0n).response).toBeDefined();
  });
});

it("a queued list is skipped if its client cancels, and the others still run", async () => {
  const busy = vi.spyOn(bounds, "readsTurnMs", "get").mockReturnValue(0);
  const { t, operations } = served();
  const read = vi.spyOn(t.machine, "read");
  const list = unary(operations, "list");
  const answers: string[] = [];
  const ask = (name: string): { cancelled: boolean } => {
    const request = create(ListRequestSchema, { path: `/${name}` });
    const call = { request, metadata: new Metadata(), cancelled: false };
    list(call as unknown as Parameters<typeof list>[0], (error) => {
      const code = (error as ServiceError | null)?.metadata.get("quorate-error")[0] ?? "ok";
      answers.push(`${name}: ${code}`);
    });
    return call;
  };
  ask("first");
  const gone = ask("gone");
  ask("last");
  expect(answers).toEqual([]);
  gone.cancelled = true;
  busy.mockReturnValue(Number.POSITIVE_INFINITY);
  await eventually(() => answers.length === 3);
  busy.mockRestore();
  expect(answers).toEqual(["first: ok", "gone: CANCELLED", "last: ok"]);
  expect(read).toHaveBeenCalledTimes(2);
});
