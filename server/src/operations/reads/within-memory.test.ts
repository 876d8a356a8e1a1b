import { setImmediate as nextTurn } from "node:timers/promises";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import { HeldHistory } from "../../node/maintenance/held-history.ts";
import { put, range, TestMachine, txn } from "../../state-machine/machine.test-support.ts";
import { operationBounds } from "../bounds.ts";
import { Limiters } from "../limits/limiters.ts";
import { partialNode } from "../node.test-support.ts";
import { Operations } from "../operations.ts";
import { type Origin, RequestClient } from "../origin.ts";

const VALUE_BYTES = 300_000;
/** The number of values that the node's memory holds. */
const ROOM = 20;
const STALLED_MS = operationBounds.unreadStalledMs;

type Read = (origin: Origin, done: (outcome: unknown) => void) => void;

let state: TestMachine;
let operations: Operations;
let limiters: Limiters;

beforeEach(() => {
  // Only the tests of stalls, which control the clock, let a read wait long enough.
  vi.spyOn(operationBounds, "unreadStalledMs", "get").mockReturnValue(Infinity);
  vi.spyOn(bounds, "unreadBytesMax", "get").mockReturnValue(ROOM * VALUE_BYTES);
  state = new TestMachine();
  state.run({ kind: "grant", ttlMs: 1_000, lease: 7, session: false });
  state.run(put("/d/large", new Uint8Array(VALUE_BYTES)));
  state.run(put("/small", new Uint8Array(30_000)));
  for (let key = 0; key < 600; key++) state.run(put(`/${"k".repeat(500)}${key}`, "", { lease: 7 }));
  limiters = new Limiters({ userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0 }, state);
  operations = new Operations(
    partialNode({
      machine: state.machine,
      read: (fresh) => fresh(),
      afterApply: (read) => read(),
      renewLeases: (leases, _isQuestion, done) => done(leases.map(() => 1_000)),
      heldHistory: new HeldHistory(),
      onStop: () => () => undefined,
    }),
  );
});
afterEach(() => void vi.restoreAllMocks());

/** Starts a unary call. Its response stays unread until `end` is called. */
function call(read: Read, connection: number, user = "fleet") {
  const ends: (() => void)[] = [];
  const seen = {
    outcome: undefined as unknown,
    isGone: false,
    end() {
      seen.isGone = true;
      for (const ended of ends.splice(0)) ended();
    },
  };
  const [address, limiter] = [`${user}:${connection}`, limiters.of(user, "")];
  const onEnd = (ended: () => void): void => void ends.push(ended);
  const client = new RequestClient({ user }, address, limiter, () => seen.isGone, onEnd);
  read({ client }, (outcome) => Object.assign(seen, { outcome }));
  return seen;
}

function calls(count: number, start: (at: number) => ReturnType<typeof call>) {
  return Array.from({ length: count }, (_, at) => start(at));
}

async function unread(all: ReturnType<typeof calls>) {
  for (let turn = 0; turn < 50; turn++) await nextTurn();
  return all.filter(({ outcome, isGone }) => outcome !== undefined && !isGone);
}

const directory = range("/d/", { end: "/d0", limit: 10 });
const get: Read = (origin, done) => operations.read(origin, range("/d/large"), done);
const getSmall: Read = (origin, done) => operations.read(origin, range("/small"), done);
const leaseKeys = { kind: "timeToLive", lease: 7, keys: { after: "", limit: 0 } } as const;

it.each<[string, Read]>([
  ["get", get],
  ["list", (origin, done) => operations.read(origin, directory, done)],
  ["unpaged list", (origin, done) => operations.readUnpaged(origin, { ...directory, limit: 0 }, done)],
  ["transaction", (origin, done) => operations.change(origin, txn([], [range("/d/large")]), done)],
  ["history", (origin, done) => operations.history(origin, { key: "/d/large", from: 0, to: 0 }, 0, done)],
  ["lease's keys", (origin, done) => operations.timeToLive(origin, leaseKeys, done)],
])("a fleet's reads wait for memory, and all succeed: %s", async (_name, read) => {
  const fleet = calls(5 * ROOM, (at) => call(read, at, `user ${at}`));
  while (fleet.some(({ isGone }) => !isGone)) {
    await eventually(() => fleet.some(({ outcome, isGone }) => outcome !== undefined && !isGone));
    const served = await unread(fleet);
    expect(served.length).toBeLessThanOrEqual(ROOM);
    for (const each of served) each.end();
  }
  for (const { outcome } of fleet) expect(outcome).not.toHaveProperty("code");
});

it("a client that stops reading leaves memory for its user's other clients, and they for other users", async () => {
  expect((await unread(calls(100, () => call(get, 0)))).length).toBeLessThanOrEqual(ROOM / 2);
  expect(await unread([call(get, 1)])).toHaveLength(1);
  expect((await unread(calls(100, (at) => call(get, 2 + at)))).length).toBeLessThan(ROOM / 2);
  expect(await unread([call(get, 0, "other")])).toHaveLength(1);
});

it("a few slow clients with many calls each leave room for another's read", async () => {
  for (const user of ["a", "b", "c", "d", "e", "f"]) await unread(calls(40, () => call(get, 0, user)));
  expect(await unread([call(get, 0, "other")])).toHaveLength(1);
});

it("small responses wait only for the unread small responses of their own connection", async () => {
  await unread(calls(100, (at) => call(get, 0, `user ${at}`)));
  await unread(calls(100, (at) => call(getSmall, 1, `user ${at}`)));
  const small = calls(10, () => call(getSmall, 0, "user 0"));
  const served = await unread(small);
  expect(served).toHaveLength(Math.ceil(operationBounds.streamUnsentBytesMin / 30_000));
  for (const each of served) each.end();
  expect(await unread(small)).toHaveLength(served.length);
});

it("calls that are cancelled while they wait leave no memory behind", async () => {
  const first = calls(100, (at) => call(get, at));
  const { length } = await unread(first);
  for (const each of first) each.end();
  await eventually(() => first.every(({ outcome }) => outcome !== undefined));
  expect(await unread(calls(100, (at) => call(get, at)))).toHaveLength(length);
});

it("a value that grows while reads wait for it does not multiply their memory", async () => {
  const fleet = calls(100, (at) => call(get, at, `user ${at}`));
  const served = await unread(fleet);
  state.run(put("/d/large", new Uint8Array(5 * VALUE_BYTES)));
  for (const each of served) each.end();
  await eventually(async () => (await unread(fleet)).length > 0);
  expect((await unread(fleet)).length).toBeLessThanOrEqual(ROOM / 5);
});

it("later reads do not take the memory that a larger read waits for", async () => {
  state.run(put("/larger", new Uint8Array(4 * VALUE_BYTES)));
  const fleet = calls(ROOM, (at) => call(get, at));
  await unread(fleet);
  const larger = call((origin, done) => operations.read(origin, range("/larger"), done), -1);
  for (let round = 0; round < ROOM; round++) {
    (await unread(fleet))[0].end();
    fleet.push(call(get, fleet.length));
  }
  expect(await unread([larger])).toHaveLength(1);
});

it("a waiting read whose client has left keeps no memory from later reads", async () => {
  state.run(put("/larger", new Uint8Array(4 * VALUE_BYTES)));
  await unread(calls(14, (at) => call(get, at)));
  const larger = call((origin, done) => operations.read(origin, range("/larger"), done), -1);
  expect(await unread([larger])).toHaveLength(0);
  larger.end();
  expect(await unread([call(get, -2)])).toHaveLength(1);
});

describe("when unread responses fill the budget", () => {
  const getDocument: Read = (origin, done) => operations.read(origin, range("/document"), done);

  beforeEach(() => {
    vi.spyOn(operationBounds, "unreadStalledMs", "get").mockReturnValue(STALLED_MS);
    vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
    state.run(put("/document", new Uint8Array(100_000)));
  });
  afterEach(() => void vi.useRealTimers());

  it("documents are still served, also on a connection that a proxy shares with a hung reader", async () => {
    await unread(calls(100, (at) => call(get, at)));
    for (const connection of [-1, 0]) {
      const [served] = await unread([call(getDocument, connection)]);
      expect(served?.outcome).toMatchObject({ kind: "range" });
    }
  });

  it("unread documents are bounded too", async () => {
    const served = await unread(calls(200, (at) => call(getDocument, at, `user ${at}`)));
    expect(served.length * 100_000).toBeLessThanOrEqual(
      (1 + operationBounds.unreadSpareShare) * ROOM * VALUE_BYTES,
    );
  });

  it("a read keeps waiting and is reported if nobody makes room, although smaller reads complete", async () => {
    const fleet = calls(ROOM, (at) => call(get, at));
    const hung = await unread(fleet);
    for (let step = 0; step < 3; step++) {
      expect(fleet.at(-1).outcome).toBeUndefined();
      (await unread([call(getSmall, -1)]))[0].end();
      await unread(fleet);
      vi.advanceTimersByTime(STALLED_MS / 3);
    }
    vi.advanceTimersByTime(2 * STALLED_MS);
    expect(limiters.unread.recentlyStalled).toBe(ROOM - hung.length);
    for (const each of hung) each.end();
    await unread(fleet);
    for (const { outcome } of fleet) expect(outcome).toMatchObject({ kind: "range" });
    for (const each of fleet) each.end();
    vi.advanceTimersByTime(operationBounds.unreadReportedMs);
    const { recentlyStalled, stalled, paged } = limiters.unread;
    expect([recentlyStalled, stalled, paged.usedShare]).toEqual([0, ROOM - hung.length, 0]);
  });

  it.each([
    ["a fleet that reads slowly", (at) => at, STALLED_MS / 2],
    ["one client on a very slow link", () => 0, 5 * STALLED_MS],
  ])("no read is reported for %s", async (_who, connectionOf, msPerResponse) => {
    const fleet = calls(2 * ROOM, (at) => call(get, connectionOf(at)));
    for (const _ of fleet) {
      const [first] = await unread(fleet);
      vi.advanceTimersByTime(msPerResponse);
      first.end();
    }
    for (const { outcome } of fleet) expect(outcome).toMatchObject({ kind: "range" });
    expect(limiters.unread.stalled).toBe(0);
  });
});
