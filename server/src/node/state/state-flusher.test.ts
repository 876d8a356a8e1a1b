import { expect, it, vi } from "vitest";
import { type CommandBody, StateMachine } from "../../state-machine/index.ts";
import { put } from "../../state-machine/machine.test-support.ts";
import { MemoryState } from "../../storage/state/memory-state.ts";
import { nodeBounds } from "../bounds.ts";
import { Durations } from "../durations.ts";
import { nextTurn } from "../next-turn.ts";
import { sessionless } from "../requests/proposals.ts";
import { StateFlusher } from "./state-flusher.ts";

/** A flusher whose writes end when the test calls `endWrite`. */
function slowFlusher() {
  const store = Object.assign(new MemoryState(), { changeLogBytesMax: 0 });
  const machine = new StateMachine(store);
  const pending: (() => void)[] = [];
  const write = store.writeInSteps.bind(store);
  store.writeInSteps = function* (delta) {
    yield* write(delta);
    return new Promise((resolve) => pending.push(resolve));
  };
  const [onIdle, onFailure] = [vi.fn(), vi.fn()];
  const flusher = new StateFlusher({
    store,
    machine: () => machine,
    writes: new Durations(),
    onIdle,
    onFailure,
  });
  const apply = (body: CommandBody = put("/a")): void => {
    machine.apply(machine.appliedIndex + 1, 1, [sessionless(body)]);
    flusher.flushIfDue();
  };
  const endWrite = async (): Promise<void> => {
    pending.shift()?.();
    await nextTurn();
  };
  return { store, machine, flusher, apply, endWrite, onIdle, onFailure };
}

it("counts as durable only what was written before a complete sync", async () => {
  const { store, flusher, apply, endWrite } = slowFlusher();
  flusher.requestSync();
  apply();
  apply();
  expect(flusher.durableIndex).toBe(0);
  await endWrite();
  expect(flusher.durableIndex).toBe(1);
  vi.spyOn(store, "sync").mockResolvedValueOnce(false);
  for (const durableIndex of [1, 2]) {
    flusher.requestSync();
    flusher.flushIfDue();
    await endWrite();
    expect(flusher.durableIndex).toBe(durableIndex);
  }
});

it("writes a session's row for few of the puts of a fleet that takes turns", async () => {
  const { store, machine, flusher, endWrite } = slowFlusher();
  const apply = (commands) => machine.apply(machine.appliedIndex + 1, 1, commands).results;
  const sessions = apply(
    Array(1_000).fill(sessionless({ kind: "grant", ttlMs: 1e4, lease: 0, session: true })),
  );
  machine.takeDelta();
  const written = vi.spyOn(store, "writeInSteps");
  const rounds = 20;
  for (let sequence = 1; sequence <= rounds; sequence += 1) {
    apply(
      sessions.map(({ lease }) => ({ sessionId: lease, sequence, lowestPending: sequence, body: put("/a") })),
    );
    flusher.flushIfDue();
    for (let turn = 0; turn < 50; turn += 1) await endWrite();
  }
  const rows = written.mock.calls.flatMap(([{ leases }]) => leases).length;
  expect(rows).toBeGreaterThan(0);
  expect(rows).toBeLessThan((rounds * sessions.length) / 4);
});

it.each([
  ["changes", put("/a"), 4],
  ["leases", { kind: "grant", ttlMs: 60_000, lease: 0, session: false }, 4],
  ["bytes", put("/b", "v".repeat(10_000)), 1],
] as const)(
  "the flusher reports a backlog while too many %s wait for a running write",
  async (_, body, count) => {
    vi.spyOn(nodeBounds, "unwrittenChangesMax", "get").mockReturnValue(4);
    vi.spyOn(nodeBounds, "unwrittenBytesMax", "get").mockReturnValue(10_000);
    const { flusher, apply, endWrite, onIdle } = slowFlusher();
    flusher.requestSync();
    apply();
    for (let at = 0; at < count; at += 1) {
      expect(flusher.isBehind).toBe(false);
      apply(body);
    }
    expect(flusher.isBehind).toBe(true);
    await endWrite();
    expect(flusher.isBehind).toBe(false);
    expect(onIdle).toHaveBeenCalledOnce();
  },
);

it.each(["its intervals have passed", "the longest delay has passed", "the delta is full"])(
  "after a flush of many retained results, the next one waits until %s",
  async (reason) => {
    const isCapped = reason === "the longest delay has passed";
    vi.spyOn(nodeBounds, "flushResultsPerInterval", "get").mockReturnValue(isCapped ? 1 : 10);
    if (isCapped) vi.spyOn(nodeBounds, "flushSkippedIntervalsMax", "get").mockReturnValue(3);
    const { machine, flusher, apply, endWrite } = slowFlusher();
    const passInterval = async (): Promise<void> => {
      flusher.requestSync();
      flusher.flushIfDue();
      await endWrite();
    };
    const {
      results: [granted],
    } = machine.apply(1, 1, [sessionless({ kind: "grant", ttlMs: 60_000, lease: 0, session: true })]);
    const sessionId = granted?.kind === "grant" ? Number(granted.lease) : 0;
    const puts = Array.from({ length: 31 }, (_, i) => ({
      ...sessionless(put("/a")),
      sessionId,
      sequence: i + 1,
    }));
    machine.apply(2, 1, puts.slice(0, 30));
    await passInterval();
    machine.apply(3, 1, puts.slice(30));
    await passInterval();
    apply();
    await passInterval();
    await passInterval();
    expect(flusher.durableIndex).toBe(3);
    if (reason === "the delta is full") apply(put("/large", new Uint8Array(nodeBounds.unwrittenBytesMax)));
    else await passInterval();
    expect(machine.deltaSize).toBe(0);
  },
);

it("flushes a large delta early, and keeps it in memory until the write completes", async () => {
  const { machine, flusher, apply, endWrite } = slowFlusher();
  apply(put("/large", new Uint8Array(nodeBounds.flushBytesMax)));
  apply();
  await nextTurn();
  expect(machine.changeLog.length).toBe(2);
  await endWrite();
  expect(machine.changeLog.since(0).map(({ key }) => key)).toEqual(["/a"]);
  expect(flusher.durableIndex).toBe(0);
});

it.each(["sync", "maintain"] as const)(
  "the flusher reports a failure to %s, and stops writing",
  async (call) => {
    const { store, flusher, apply, endWrite, onFailure } = slowFlusher();
    const error = new Error("I/O error");
    vi.spyOn(store, call).mockRejectedValueOnce(error);
    for (let round = 0; round < 2; round += 1) {
      flusher.requestSync();
      apply();
      await endWrite();
    }
    flusher.stop();
    expect(onFailure.mock.calls).toEqual([[error]]);
    expect(store.meta()?.appliedIndex).toBe(1);
  },
);
