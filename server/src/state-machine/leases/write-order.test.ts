import { expect, it } from "vitest";
import type { CommandBody } from "../command.ts";
import { put, TestMachine } from "../machine.test-support.ts";
import { isWithdrawn, withdrawal } from "../mutation-withdrawal.ts";
import { Session } from "./session.ts";
import { isOvertaken } from "./write-order.ts";

function setUp() {
  const t = new TestMachine();
  const sessionId = t.session();
  const write = (sequence: number, after?: number, body: CommandBody = put("/a", String(sequence))) =>
    t.command({ body, fence: undefined, lowestPending: 1, sessionId, sequence, after });
  return { t, sessionId, write };
}

it("rejects a write until its predecessor has been executed", () => {
  const { t, write } = setUp();
  expect(write(2, 1)).toMatchObject({ code: "OVERLOADED" });
  expect([write(1, 0).kind, write(2, 1).kind, t.text("/a")]).toEqual(["put", "put", "2"]);
});

it("applies a write whose predecessor failed or was acknowledged", () => {
  const { t, sessionId, write } = setUp();
  expect(write(1, 0, put("/a", "", { lease: 99 })).kind).toBe("error");
  expect(write(2, 1).kind).toBe("put");
  expect(
    t.command({ body: put("/a", "4"), fence: undefined, sessionId, sequence: 4, after: 3, lowestPending: 4 })
      .kind,
  ).toBe("put");
});

it("never applies an abandoned write after a later one", () => {
  const { t, write } = setUp();
  write(2, 0);
  expect([isWithdrawn(write(1, 0)), t.text("/a")]).toEqual([true, "2"]);
});

it("an outcome query does not let later writes run ahead of earlier ones", () => {
  const { write } = setUp();
  write(2, undefined, withdrawal);
  expect(write(3, 2)).toMatchObject({ code: "OVERLOADED" });
  expect([write(1, 0).kind, write(3, 1).kind]).toEqual(["put", "put"]);
});

it("applies the unordered writes of older clients in log order", () => {
  const { t, write } = setUp();
  expect([write(2).kind, write(1).kind, t.text("/a")]).toEqual(["put", "put", "1"]);
});

it("a restored session still rejects a write that arrives after a later one", () => {
  const session = new Session();
  session.keep(3, { kind: "done", revision: 1 }, { a: 0, b: 0 });
  session.restored(1);
  expect([isOvertaken(session, 2), isOvertaken(session, 4)]).toEqual([true, false]);
});
