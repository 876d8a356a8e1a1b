import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../bounds.js";
import { HeldHistory } from "../node/maintenance/held-history.js";
import { put, TestMachine } from "../state-machine/machine.test-support.js";
import { unlimited } from "./limits/limiters.js";
import { partialNode } from "./node.test-support.js";
import { Operations } from "./operations.js";
import { RequestClient } from "./origin.js";

const client = new RequestClient("", "127.0.0.1:1", unlimited);

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** The operations of a node whose log takes no writes until `drain` is called. */
function overloaded() {
  const state = new TestMachine();
  const submitted: string[] = [];
  const operations = new Operations(
    partialNode({
      machine: state.machine,
      submit: ({ body }) => void submitted.push(body.kind),
      read: (fresh) => fresh(),
      afterApply: (read) => read(),
      heldHistory: new HeldHistory(),
      onStop: () => () => undefined,
    }),
  );
  operations.scheduler.proposed(bounds.proposedCostMax);
  const drain = (): void => {
    operations.scheduler.settled(bounds.proposedCostMax);
    vi.advanceTimersByTime(1);
  };
  return { operations, submitted, drain };
}

it("a session is closed after its queued writes, however long its backlog is", () => {
  const { operations, submitted, drain } = overloaded();
  operations.change({ client, sessionId: 7, sequence: 1 }, put("/a"), vi.fn());
  vi.advanceTimersByTime(bounds.queuedMsMax / 2);
  operations.closeSession(client, 7, vi.fn());
  drain();
  expect(submitted).toEqual(["put", "revoke"]);
});
