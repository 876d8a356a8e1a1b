import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { bounds } from "../../bounds.ts";
import { operationBounds } from "../bounds.ts";
import { type RequestKind, RequestScheduler } from "./request-scheduler.ts";

let scheduler: RequestScheduler;
/** The names of the requests that have started, or the codes of those that failed. */
let outcomes: string[];

beforeEach(() => {
  vi.useFakeTimers({ toFake: ["performance"] });
  scheduler = new RequestScheduler();
  outcomes = [];
});

afterEach(() => {
  scheduler.stop();
  vi.useRealTimers();
});

const turn = (): Promise<void> => new Promise((resolve) => setImmediate(resolve));

/** Submits a request. The first letter of `name` identifies its connection. */
function offer(kind: RequestKind, name: string, { bytes = 0, isGone = false } = {}): void {
  const client = { address: name.charAt(0), isGone };
  if (scheduler.admits(kind)) outcomes.push(name);
  else scheduler.queue(kind, client, bytes, (failure) => outcomes.push(failure?.code ?? name));
}

it("the scheduler starts a bounded number of requests per event-loop iteration", async () => {
  for (let i = 0; i < 3 * operationBounds.requestsPerTurnMax; i++) offer("read", "a");
  for (const turns of [1, 2, 3]) {
    expect(outcomes).toHaveLength(turns * operationBounds.requestsPerTurnMax);
    await turn();
  }
});

it("holds writes, but not reads, while the log is full, and then serves connections round-robin", async () => {
  scheduler.proposed(bounds.proposedCostMax);
  for (const name of ["a1", "a2", "a3", "b1"]) offer("write", name);
  offer("read", "c");
  await turn();
  expect(outcomes).toEqual(["c"]);
  scheduler.settled(1);
  offer("write", "a4");
  await turn();
  expect(outcomes).toEqual(["c", "a1", "b1", "a2", "a3", "a4"]);
});

it("rejects a request that has been queued too long, and immediately rejects new requests on its connection", async () => {
  scheduler.proposed(bounds.proposedCostMax);
  offer("write", "a1");
  vi.advanceTimersByTime(operationBounds.queuedMsMax);
  offer("write", "a2");
  offer("write", "b1");
  expect(outcomes.splice(0)).toEqual(["OVERLOADED"]);
  await turn();
  expect(outcomes).toEqual(["OVERLOADED"]);
  expect([scheduler.shed, scheduler.queued]).toEqual([2, 1]);
  scheduler.stop();
  expect(outcomes).toEqual(["OVERLOADED", "UNAVAILABLE"]);
});

it("limits the bytes of queued requests", async () => {
  for (const _ of [1, 2]) {
    scheduler.connectionAccepted();
    offer("write", "a", { bytes: operationBounds.queuedBytesMax });
    offer("write", "b");
    await turn();
    expect(outcomes.splice(0)).toEqual(["OVERLOADED", "a"]);
  }
});

it("drops the reads of a client that has disconnected, but not its writes", async () => {
  scheduler.connectionAccepted();
  offer("write", "a", { isGone: true });
  offer("read", "a", { isGone: true });
  await turn();
  expect(outcomes).toEqual(["a", "CANCELLED"]);
});

it.each([
  ["until no connection arrives", 3, 4],
  ["but not for as long as a flood of connections lasts", 1_000, 10],
])("new connections pause queued requests %s", async (_, connections, expectedTurns) => {
  scheduler.connectionAccepted();
  for (let i = 0; i < 10 * operationBounds.requestsPerConnection; i++) offer("read", "a");
  let turns = 0;
  while (outcomes.length === 0) {
    await turn();
    if (++turns < connections) scheduler.connectionAccepted();
  }
  expect(turns).toBe(expectedTurns);
});

it.each([
  [false, ["first", "second"]],
  [true, ["OVERLOADED", "second"]],
])(
  "a session stream's writes time out in the queue only if the stream has ended (%s)",
  async (isGone, expected) => {
    const backlog = { added: vi.fn(), removed: vi.fn() };
    const write = (name: string): void =>
      scheduler.queue("write", { address: "a", isGone, backlog }, 0, (failure) =>
        outcomes.push(failure?.code ?? name),
      );
    scheduler.proposed(bounds.proposedCostMax);
    write("first");
    vi.advanceTimersByTime(operationBounds.queuedMsMax);
    write("second");
    scheduler.settled(1);
    await turn();
    expect(outcomes).toEqual(expected);
    expect(backlog.removed).toHaveBeenCalledTimes(2);
  },
);

it.each([
  [operationBounds.queuedBehindValuesMsMax - 1, "a"],
  [operationBounds.queuedBehindValuesMsMax + 1, "OVERLOADED"],
])("a write that waits %i ms behind one that reads many stored values ends as %s", async (ms, outcome) => {
  scheduler.proposed(bounds.proposedCostMax, true);
  offer("write", "a");
  vi.advanceTimersByTime(ms);
  scheduler.settled(bounds.proposedCostMax, true);
  await turn();
  expect(outcomes).toEqual([outcome]);
});
