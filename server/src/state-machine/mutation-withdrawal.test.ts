import { expect, it } from "vitest";
import { put, TestMachine } from "./machine.test-support.ts";
import { isWithdrawn, withdrawal } from "./mutation-withdrawal.ts";

it("cancelling an unapplied mutation stores an error with a fixed message as its result", () => {
  const machine = new TestMachine();
  const session = machine.session();
  machine.on(session, 1, withdrawal);
  const found = machine.on(session, 1, put("/a", "1"));
  // This text must not change: the states of other versions contain it.
  expect(found).toEqual({
    kind: "error",
    code: "LEASE_NOT_FOUND",
    message: "lease 0 does not exist",
    revision: 0,
  });
  expect(isWithdrawn(found)).toBe(true);
  expect(machine.text("/a")).toBeUndefined();
});

it("no other error is mistaken for the result of a cancelled mutation", () => {
  const machine = new TestMachine();
  expect(isWithdrawn(machine.run({ kind: "revoke", lease: 7 }))).toBe(false);
  expect(isWithdrawn(machine.run(put("/a", "1")))).toBe(false);
});
