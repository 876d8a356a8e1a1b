import { afterEach, beforeEach, expect, it, type MockInstance, vi } from "vitest";
import { op } from "../../../sdk/src/kv/op.js";
import { listRequest, txnRequest } from "../../../sdk/src/kv/request.js";
import { sequentialPath } from "../../../sdk/src/kv/sequential-path.js";
import { frontOfQueue, placeInQueue } from "../../../sdk/src/recipes/ownership/queue.js";
import { toList, toTxn } from "../../../server/src/api/native/requests.js";
import { type CommandBody, type Result, StateMachine } from "../../../server/src/state-machine/index.js";
import { OrderedCursor } from "../../../server/src/state-machine/keys/ordered-keys.js";

let machine: StateMachine;
let steps: MockInstance;

/** Creates a lock key with 2,000 descendants that are not queue entries. */
beforeEach(() => {
  machine = new StateMachine({ change: () => undefined });
  const flags = { sequential: false, returnPrevious: false, ignoreValue: false, ignoreLease: false };
  for (let i = 0; i < 2_000; i += 1) {
    apply({ kind: "put", key: `/app/data/${i}`, value: "", lease: 0, ...flags });
  }
  steps = vi.spyOn(OrderedCursor.prototype, "next");
});

afterEach(() => {
  steps.mockRestore();
});

function apply(body: CommandBody): Result | undefined {
  const command = { sessionId: 0, sequence: 0, lowestPending: 0, fence: undefined, body };
  return machine.apply(machine.appliedIndex + 1, 1, [command]).results[0];
}

it("the cost of applying a lock operation does not grow with the number of keys below the lock", () => {
  const entered = { then: [op.put("/app", "", { sequential: true }), frontOfQueue("/app", "own")] };
  expect(apply(toTxn(txnRequest(entered, undefined, 0)))).toMatchObject({ kind: "txn", succeeded: true });
  expect(steps.mock.calls.length).toBeLessThan(100);
});

it("the cost of a waiter's queue check does not grow with the number of keys below the lock", async () => {
  const list = vi.fn(async (path: string, options = {}) => {
    expect(machine.read(toList(listRequest(path, options)))).toMatchObject({ kind: "range" });
    return { revision: machine.revision, nodes: [], more: false };
  });
  const entry = { key: "/app", path: sequentialPath("/app", 1), token: 1 };
  await placeInQueue({ list }, entry, new AbortController().signal);
  expect(list).toHaveBeenCalledOnce();
  expect(steps.mock.calls.length).toBeLessThan(100);
});
