import { beforeEach, expect, it } from "vitest";
import { eventuallyPasses } from "../../../test/eventually.ts";
import { bounds } from "../bounds.ts";
import { HeldHistory } from "../node/maintenance/held-history.ts";
import { authKey, authOnKey, authValue } from "../state-machine/index.ts";
import { put, range, TestMachine } from "../state-machine/machine.test-support.ts";
import { isProblem, outcomeOf, type Problem, RequestError } from "./errors.ts";
import type { LeaseState } from "./leases/lease-state.ts";
import { type Limiter, Limiters } from "./limits/limiters.ts";
import { partialNode } from "./node.test-support.ts";
import { Audit, type AuditRecord } from "./observers/audit.ts";
import { Operations } from "./operations.ts";
import { RequestClient } from "./origin.ts";

let state: TestMachine;
let operations: Operations;
let records: AuditRecord[];

beforeEach(() => {
  state = new TestMachine();
  records = [];
  const audit = new Audit({ append: (record) => void records.push(record) }, () => "n1");
  operations = new Operations(
    partialNode({
      machine: state.machine,
      submit: (command, done) => done(state.command(command)),
      read: (fresh) => fresh(),
      readAt: (_revision, _waitMs, fresh) => fresh(),
      afterApply: (read) => read(),
      renewLeases: (leases, _isQuestion, done) => done(leases.map(() => 1_000)),
      heldHistory: new HeldHistory(),
      onStop: () => () => undefined,
    }),
    0,
    { audit },
  );
});

function limiterOf(userRequestsInFlightMax: number): Limiter {
  const limits = { userRequestsPerSecondMax: 0, userRequestsInFlightMax };
  return new Limiters(limits, state).of("anna", "");
}

it("a completed operation is counted, audited, and no longer counts towards the user's in-flight limit", async () => {
  const client = new RequestClient({ user: "anna" }, "10.0.0.1:5000", limiterOf(1));
  for (const value of ["1", "2"]) {
    await outcomeOf((done) => operations.change({ client }, put("/a", value), done));
  }
  await outcomeOf((done) => operations.read({ client }, range("/a"), done));
  expect([...operations.observers.meter.counts]).toEqual([
    ["put", 2],
    ["get", 1],
  ]);
  const common = { user: "anna", address: "10.0.0.1:5000", call: "put", subjects: ["/a"], outcome: "ok" };
  expect(records).toMatchObject([
    { ...common, revision: 1 },
    { ...common, revision: 2 },
  ]);
});

it.each([{}, { end: "/b" }])(
  "a serializable read ahead of the node fails with advice on how to wait: %j",
  async (list) => {
    const origin = { client: new RequestClient({ user: "" }, "", limiterOf(0)) };
    const told: unknown[] = [];
    for (const freshness of ["linearizable", 0] as const) {
      const asked = range("/a", { ...list, revision: 9 });
      told.push(await new Promise((done) => operations.read(origin, asked, done, freshness)));
    }
    expect(told).toMatchObject([
      { code: "FUTURE_REVISION", message: "revision 9 has not happened yet" },
      { code: "FUTURE_REVISION", message: expect.stringMatching(/at this node: .*minimum revision/) },
    ]);
  },
);

it("an operation beyond its user's limits changes nothing, and is neither counted nor audited", () => {
  const limiter = limiterOf(1);
  limiter.begin();
  const client = new RequestClient({ user: "anna" }, "", limiter);
  const outcomes: unknown[] = [];
  operations.change({ client }, put("/a"), (outcome) => outcomes.push(outcome));
  expect(outcomes).toMatchObject([{ code: "OVERLOADED" }]);
  expect([state.machine.revision, operations.observers.meter.counts.size, records]).toEqual([0, 0, []]);
});

it("a request that could not be translated is audited as a refused operation", () => {
  const client = new RequestClient({ user: "anna" }, "", limiterOf(1));
  const outcomes: Problem[] = [];
  const thrown = new RequestError("INVALID_ARGUMENT", "no path");
  operations.reject({ client }, "put", ["a b"], thrown, (problem) => outcomes.push(problem));
  expect(outcomes).toEqual([thrown]);
  expect(records).toMatchObject([{ call: "put", subjects: ["a b"], outcome: "INVALID_ARGUMENT" }]);
});

it("an operation fails with an error if its result cannot be converted to a response", () => {
  const client = new RequestClient({ user: "anna" }, "", limiterOf(1));
  const outcomes: string[] = [];
  operations.change({ client }, put("/a"), (outcome) => {
    outcomes.push(isProblem(outcome) ? outcome.code : outcome.kind);
    if (!isProblem(outcome)) throw new Error("what is this?");
  });
  expect(outcomes).toEqual(["put", "INTERNAL"]);
  expect(client.limiter.begin()).toBeUndefined();
});

it("a read is skipped if its client has disconnected", () => {
  const client = new RequestClient({ user: "anna" }, "", limiterOf(1), () => true);
  const outcomes: unknown[] = [];
  operations.read({ client }, range("/a"), (outcome) => outcomes.push(outcome));
  expect(outcomes).toMatchObject([{ code: "CANCELLED" }]);
});

it("an oversized range is rejected, and no longer counts towards the user's in-flight limit", () => {
  state.run(put("/a", new Uint8Array(bounds.unpagedResponseBytesMax)));
  const { revision } = state.machine;
  // Overwrite the value: one that is shared with the current state does not count towards the response's
  // memory limit.
  state.run(put("/a", ""));
  const client = new RequestClient({ user: "anna" }, "", limiterOf(1));
  const outcomes: unknown[] = [];
  const all = range("/", { end: "0", limit: 0, revision });
  operations.readUnpaged({ client }, all, (outcome) => outcomes.push(outcome));
  expect(outcomes).toMatchObject([{ code: "TOO_LARGE" }]);
  expect(client.limiter.begin()).toBeUndefined();
});

it("revoking or listing an ownerless lease requires permission to delete or see its keys", async () => {
  state.run({ kind: "grant", lease: 7, ttlMs: 60_000, session: false });
  // Attach more keys than one step of the permission check covers.
  for (let at = 0; at < 1_500; at += 1) state.run(put(`/a/${at}`, "1", { lease: 7 }));
  state.run(put("/b", "1", { lease: 7 }));
  const rule = { deny: false, rights: ["list", "delete"], recursive: true } as const;
  const setRole = (...keys: string[]): void => {
    const rules = keys.map((key) => ({ ...rule, key }));
    const body = put(authKey("role", "some"), authValue<"role">({ administrator: false, rules }));
    const rootCommand = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, user: "root" };
    expect(state.command({ ...rootCommand, body }).kind).toBe("put");
  };
  state.run(put(authKey("role", "all"), authValue<"role">({ administrator: true, rules: [] })));
  state.run(put(authKey("user", "root"), authValue<"user">({ id: "0", roles: ["all"] })));
  setRole("/a");
  state.run(put(authKey("user", "anna"), authValue<"user">({ id: "1", roles: ["some"] })));
  state.run(put(authOnKey, "1"));
  const client = new RequestClient({ user: "anna" }, "", limiterOf(1));
  const revoke = () => outcomeOf((done) => operations.change({ client }, { kind: "revoke", lease: 7 }, done));
  const keys = (limit: number) =>
    outcomeOf<LeaseState>((done) =>
      operations.timeToLive({ client }, { kind: "timeToLive", lease: 7, keys: { after: "", limit } }, done),
    );
  await expect(revoke()).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  expect((await keys(10)).keys).toHaveLength(10);
  await expect(keys(0)).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
  expect(state.machine.leaseInfo(7)?.keyCount).toBe(1_501);
  setRole("/a", "/b");
  expect((await keys(0)).keys).toHaveLength(1_501);
  await revoke();
  expect(state.machine.leaseInfo(7)).toBeUndefined();
});

it("a keepalive overtakes queued writes, but closing their session does not", async () => {
  const client = new RequestClient({ user: "" }, "10.0.0.1:5000", limiterOf(0));
  const sessionId = state.session();
  const ended: string[] = [];
  const note = (outcome: object): void => void ended.push(Reflect.get(outcome, "kind"));
  operations.scheduler.proposed(bounds.proposedCostMax);
  operations.change({ client, sessionId, sequence: 1, lowestPending: 1 }, put("/a", "1"), note);
  operations.closeSession(client, sessionId, note);
  operations.keepAlive({ client, sessionId }, [sessionId], note);
  expect(ended).toEqual(["keptAlive"]);
  expect(operations.state.sessionCount).toBe(1);
  operations.scheduler.settled(bounds.proposedCostMax);
  await eventuallyPasses(() => expect(ended).toEqual(["keptAlive", "put", "done"]));
  expect(operations.state.sessionCount).toBe(0);
});
