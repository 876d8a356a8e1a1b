import { expect, it } from "vitest";
import type { ErrorResult } from "../state-machine/index.ts";
import { put, TestMachine } from "../state-machine/machine.test-support.ts";
import { mutationOutcome } from "./mutation-outcome.ts";

const problem: ErrorResult = { kind: "error", code: "SESSION_FULL", message: "full", revision: 0 };
const overloaded: ErrorResult = { ...problem, code: "OVERLOADED" };
const revokeZero = { kind: "revoke", lease: 0 } as const;
const withdrawn = new TestMachine().run(revokeZero);
const write = put("/a");

it.each(["withdraw", "retryLater"] as const)("%s returns the result of an earlier attempt", (kind) => {
  const earlier = new TestMachine().run(write);
  expect(mutationOutcome(write, { kind, problem }, earlier)).toBe(earlier);
});

it("reports the decision's problem if the no-op finds no earlier result", () => {
  expect(mutationOutcome(write, { kind: "withdraw", problem }, withdrawn)).toBe(problem);
  expect(mutationOutcome(write, { kind: "retryLater", problem }, overloaded)).toBe(problem);
});

it("reports an accepted write that was withdrawn as cancelled, unless it revokes lease 0", () => {
  expect(mutationOutcome(write, { kind: "accept" }, withdrawn)).toMatchObject({ code: "CANCELLED" });
  expect(mutationOutcome(revokeZero, { kind: "accept" }, withdrawn)).toBe(withdrawn);
});
