import { describe, expect, it } from "vitest";
import { type OutcomeResponse, Verdict, type Written } from "#proto";
import type { Done } from "../../node/requests/proposals.ts";
import { operationBounds } from "../../operations/bounds.ts";
import { partialNode } from "../../operations/node.test-support.ts";
import { Operations } from "../../operations/operations.ts";
import { noSecret } from "../../operations/session-secret.ts";
import { authKey, authValue, type Command } from "../../state-machine/index.ts";
import { del, put, range, TestMachine, txn } from "../../state-machine/machine.test-support.ts";
import { findOutcome, type OutcomeReply } from "./outcome-call.ts";

/** Queries an outcome from a state machine that applies commands immediately. */
function ask(machine: TestMachine, sessionId: number, sequence: number, user = ""): OutcomeReply {
  const answers: OutcomeReply[] = [];
  const submit = (asked: Command, done: Done): void => done(machine.command(asked));
  const $typeName = "quorate.v1.OutcomeRequest";
  const request = { $typeName, sessionId: BigInt(sessionId), sequence: BigInt(sequence) } as const;
  const node = {
    submit,
    read: (fresh: () => void) => fresh(),
    machine: machine.machine,
    onStop: () => () => undefined,
  };
  findOutcome(new Operations(partialNode(node)), { user, secret: noSecret }, request, (answer) =>
    answers.push(answer),
  );
  const [answer] = answers;
  if (answer === undefined || answers.length > 1) throw new Error(`${answers.length} answers`);
  return answer;
}

function told(machine: TestMachine, sessionId: number, sequence: number): Written<OutcomeResponse> {
  const answer = ask(machine, sessionId, sequence);
  if (answer.kind === "failed") throw new Error(answer.problem.message);
  return answer.response;
}

describe("the outcome of a mutation", () => {
  it("an outcome query returns the result of an applied mutation, and is idempotent", () => {
    const machine = new TestMachine();
    const session = machine.session();
    machine.on(session, 1, put("/a", "1"));
    machine.on(session, 2, del("/a"));
    machine.on(session, 3, txn([], [put("/b"), range("/b"), txn([], [range("/b")])]));
    const { hash } = machine.machine;
    const results = [1, 2, 3].map((sequence) => told(machine, session, sequence));
    expect(results.map(({ verdict }) => verdict)).toEqual(Array(3).fill(Verdict.APPLIED));
    expect(results[0]?.result?.result).toMatchObject({ case: "put", value: { revision: 1, path: "/a" } });
    expect(results[1]?.result?.result).toMatchObject({ case: "delete", value: { deleted: 1 } });
    expect(results[2]?.result?.result).toMatchObject({
      case: "txn",
      value: {
        results: [
          { result: { case: "put" } },
          { result: { case: "list", value: { nodes: [{ path: "/b" }] } } },
          { result: { case: "txn", value: { results: [{ result: { case: "list" } }] } } },
        ],
      },
    });
    expect(machine.machine.hash).toBe(hash);
  });

  it('after an outcome query reports "not applied", a late copy of the mutation is not applied', () => {
    const machine = new TestMachine();
    const session = machine.session();
    const { verdict, refusal } = told(machine, session, 5);
    expect([verdict, refusal]).toEqual([Verdict.NOT_APPLIED, undefined]);
    expect(machine.on(session, 5, put("/a", "1"))).toMatchObject({ kind: "error" });
    expect(machine.text("/a")).toBeUndefined();
    expect(machine.machine.revision).toBe(0);
  });

  it("an outcome query returns the error of a rejected mutation", () => {
    const machine = new TestMachine();
    const session = machine.session();
    machine.on(session, 1, put("/a", "1", { lease: 999 }));
    const { verdict, refusal } = told(machine, session, 1);
    expect(verdict).toBe(Verdict.NOT_APPLIED);
    expect(refusal?.message).toMatch(/lease 999/);
  });

  it("an outcome query does not acknowledge results that the client still awaits", () => {
    const machine = new TestMachine();
    const session = machine.session();
    machine.on(session, 1, put("/a", "1"));
    told(machine, session, 9);
    expect(machine.on(session, 1, put("/a", "2"))).toMatchObject({ kind: "put", revision: 1 });
    expect(machine.text("/a")).toBe("1");
  });

  it("a mutation's outcome is unavailable after it is acknowledged or the session ends", () => {
    const machine = new TestMachine();
    const session = machine.session();
    machine.on(session, 1, put("/a", "1"));
    machine.on(session, 2, put("/a", "2"), 2);
    expect(told(machine, session, 1).verdict).toBe(Verdict.FORGOTTEN);
    machine.run({ kind: "revoke", lease: session });
    expect(told(machine, session, 2).verdict).toBe(Verdict.FORGOTTEN);
  });

  it("rejects an outcome query for a sequence number that is too far ahead", () => {
    const machine = new TestMachine();
    const session = machine.session();
    machine.on(session, 10, put("/a", "1"), 10);
    expect(told(machine, session, 10 + operationBounds.outcomeAheadMax).verdict).toBe(Verdict.NOT_APPLIED);
    const { hash } = machine.machine;
    expect(ask(machine, session, 11 + operationBounds.outcomeAheadMax)).toMatchObject({
      kind: "failed",
      problem: {
        code: "INVALID_ARGUMENT",
        message: expect.stringContaining("lowest pending sequence is 10"),
      },
    });
    expect(machine.machine.hash).toBe(hash);
  });

  it("another user's outcome query fails without reporting the session as ended", () => {
    const machine = new TestMachine().enableAuth("root");
    for (const id of ["anna", "bert"]) {
      machine.by("root", put(authKey("user", id), authValue<"user">({ id, roles: [] })));
    }
    const session = machine.by("anna", { kind: "grant", ttlMs: 10_000, lease: 0, session: true });
    if (session.kind !== "grant") throw new Error("no session");
    expect(ask(machine, Number(session.lease), 1, "bert")).toMatchObject({
      kind: "failed",
      problem: { code: "PERMISSION_DENIED" },
    });
    expect(ask(machine, Number(session.lease), 1, "anna")).toMatchObject({
      response: { verdict: Verdict.NOT_APPLIED },
    });
  });

  it("rejects an outcome query without a session or sequence number", () => {
    const machine = new TestMachine();
    for (const [session, sequence] of [
      [0, 1],
      [1, 0],
    ] as const) {
      expect(ask(machine, session, sequence)).toMatchObject({
        kind: "failed",
        problem: { code: "INVALID_ARGUMENT" },
      });
    }
  });
});
