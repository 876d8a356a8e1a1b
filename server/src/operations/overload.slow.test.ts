import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../bounds.ts";
import { HeldHistory } from "../node/maintenance/held-history.ts";
import { type WeighedCommand, weight } from "../node/requests/command-weight.ts";
import { put, range, TestMachine, txn } from "../state-machine/machine.test-support.ts";
import { operationBounds } from "./bounds.ts";
import { unlimited } from "./limits/limiters.ts";
import { partialNode } from "./node.test-support.ts";
import { Operations } from "./operations.ts";
import { RequestClient } from "./origin.ts";

const client = new RequestClient({ user: "" }, "127.0.0.1:1", unlimited);

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Creates an `Operations` for a node whose log accepts no writes until `drain` is called. */
function overloaded() {
  const state = new TestMachine();
  const submitted: WeighedCommand[] = [];
  const operations = new Operations(
    partialNode({
      machine: state.machine,
      submit: (command) => void submitted.push(command),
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
  return { state, operations, submitted, drain };
}

it("a session is closed after its queued writes, however long its backlog is", () => {
  const { operations, submitted, drain } = overloaded();
  operations.change({ client, sessionId: 7, sequence: 1 }, put("/a"), vi.fn());
  vi.advanceTimersByTime(operationBounds.queuedMsMax / 2);
  operations.closeSession(client, 7, vi.fn());
  drain();
  expect(submitted.map(({ body }) => body.kind)).toEqual(["put", "revoke"]);
});

it("a transaction that is nested too deeply is rejected before its cost is estimated or it is queued", () => {
  const { operations } = overloaded();
  let nested = txn([], [put("/a")]);
  for (let depth = 0; depth < 50_000; depth++) nested = txn([], [nested]);
  const done = vi.fn();
  operations.change({ client }, nested, done);
  expect(done.mock.calls).toMatchObject([[{ code: "INVALID_ARGUMENT" }]]);
});

it("a write is submitted with its estimated cost", () => {
  const { operations, submitted, drain } = overloaded();
  operations.change({ client }, put("/a"), vi.fn());
  drain();
  expect(submitted).toMatchObject([{ bytes: weight(put("/a")) }]);
});

it("rejected large writes do not delay the writes of other clients", () => {
  const { state, operations, submitted, drain } = overloaded();
  drain();
  vi.spyOn(state.machine.auth, "checkLeaseShare").mockImplementation((_, body) =>
    weight(body) > 1_000 ? { kind: "error", code: "SESSION_FULL", revision: 0, message: "full" } : undefined,
  );
  const large = put("/large", "x".repeat(1_048_576));
  for (let sequence = 1; sequence <= 10; sequence++)
    operations.change({ client, sessionId: 7, sequence }, large, vi.fn());
  operations.change(
    { client: new RequestClient({ user: "" }, "127.0.0.1:2", unlimited) },
    put("/small"),
    vi.fn(),
  );
  vi.advanceTimersByTime(1);
  expect(submitted.filter(({ body }) => body.kind === "put")).toMatchObject([{ body: { key: "/small" } }]);
});

it("a read-only transaction waits for the log only if it belongs to a session", async () => {
  const { operations } = overloaded();
  const [sessionless, inSession] = [vi.fn(), vi.fn()];
  operations.change({ client, sessionId: 7, sequence: 1 }, txn([], [range("/a")]), inSession);
  operations.change({ client }, txn([], [range("/a")]), sessionless);
  await vi.advanceTimersByTimeAsync(10);
  expect(sessionless.mock.calls).toMatchObject([[{ kind: "txn" }]]);
  expect(inSession).not.toHaveBeenCalled();
});
