import { afterEach, beforeEach, expect, it, type MockInstance, vi } from "vitest";
import { type CommandBody, type Result, StateMachine } from "../../../server/src/state-machine/index.ts";
import { OrderedCursor, OrderedKeys } from "../../../server/src/state-machine/keys/ordered-keys.ts";

let machine: StateMachine;
let steps: MockInstance;
let seeks: MockInstance;

/** Creates a lock key with 2,000 descendants that are not queue entries. */
beforeEach(() => {
  machine = new StateMachine({ change: () => undefined });
  const flags = { sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false };
  for (let i = 0; i < 2_000; i += 1) {
    apply({ kind: "put", key: `/app/data/${i}`, value: "", lease: 0, ...flags });
  }
  steps = vi.spyOn(OrderedCursor.prototype, "next");
  seeks = vi.spyOn(OrderedKeys.prototype, "ceiling");
});

afterEach(() => {
  steps.mockRestore();
  seeks.mockRestore();
});

function apply(body: CommandBody): Result | undefined {
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  return machine.apply(machine.appliedIndex + 1, 1, [command]).results[0];
}

it("the cost of taking and releasing a lock does not grow with the number of keys below it", () => {
  const { lease } = apply({ kind: "grant", ttlMs: 10_000, lease: 0, session: false });
  const lock = { kind: "mutex", permits: 0, onlyIfFree: false };
  const { key, revision } = apply({ kind: "put", key: "/app", value: "", lease, sequential: true, lock });
  expect(machine.standingOf("/app", lock, revision)).toBe("holds");
  expect(apply({ kind: "delete", key, subtree: true })).toMatchObject({ deleted: 1 });
  expect(steps.mock.calls.length + seeks.mock.calls.length).toBeLessThan(100);
});
