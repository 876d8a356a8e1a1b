import { expect, it } from "vitest";
import { stopping } from "../node/failure.ts";
import { ApplyBarrier } from "../node/requests/apply-barrier.ts";
import { sessionless } from "../node/requests/proposals.ts";
import type { ReadCallback } from "../node/requests/reads.ts";
import { put, TestMachine } from "../state-machine/machine.test-support.ts";
import { StateReader } from "./state-reader.ts";

/** Creates a node that has partly applied an entry with 100 puts. */
function halfApplied() {
  const t = new TestMachine();
  const { machine } = t;
  const barrier = new ApplyBarrier();
  const puts = Array.from({ length: 100 }, (_, at) => sessionless(put(`/${at}`)));
  machine.beginStep(1);
  const entry = machine.begin(machine.appliedIndex + 1, 1, puts);
  entry.step();
  barrier.begin();
  const wait = (read: ReadCallback): void => barrier.add(read);
  return { machine, barrier, entry, state: new StateReader({ machine, read: wait, afterApply: wait }) };
}

it("waits for a half-applied entry, and does not force the node to finish it", async () => {
  const { machine, barrier, entry, state } = halfApplied();
  const keys = state.afterApply((view) => view.keyCount);
  expect(state.revision).toBeUndefined();
  expect(machine.isApplied).toBe(false);
  entry.finish();
  Array.from(barrier.end());
  expect(await keys).toBe(100);
  expect(state.revision).toBe(100);
});

it("rejects a read if the node stops during the entry", async () => {
  const { machine, barrier, state } = halfApplied();
  const keys = state.afterApply((view) => view.keyCount);
  barrier.stop();
  await expect(keys).rejects.toMatchObject({ code: stopping.code });
  expect(machine.isApplied).toBe(false);
});

it("reads the state that a snapshot installed during the wait, and revokes the view afterwards", async () => {
  const installed = new TestMachine();
  installed.run(put("/a"));
  const read = (fresh: ReadCallback): void => {
    node.machine = installed.machine;
    fresh();
  };
  const node = { machine: new TestMachine().machine, read, afterApply: read };
  const found = await new StateReader(node).linearizableRead((view) => ({
    view,
    revision: view.revision,
    quotas: view.quotas(),
  }));
  expect([found.revision, found.quotas]).toEqual([1, []]);
  expect(() => found.view.revision).toThrow(/revoked/);
});
