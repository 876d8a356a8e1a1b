import { afterEach, expect, it, vi } from "vitest";
import type { Failure } from "../../node/failure.ts";
import { operationBounds } from "../bounds.ts";
import { ClientWatches, type ClientWatchesParts, type WatchRequest } from "./client-watches.ts";

afterEach(() => {
  vi.useRealTimers();
});

/** Opens a watch with `outlivesLeader` set, on a leaderless node at revision 5. */
function watchWithoutLeader(startRevision: number) {
  vi.useFakeTimers();
  const machine = { isApplied: true, revision: 5, compactedRevision: 0, historyId: "1" };
  const cluster: { failure?: Failure } = { failure: { kind: "failure", code: "NO_QUORUM", message: "" } };
  const add = vi.fn((_spec: unknown, nextRevision: number) => ({ nextRevision }));
  const watches = new ClientWatches({
    node: {
      machine,
      hasLeaderContact: false,
      onStop: () => () => undefined,
      read: (fresh: (failure?: Failure) => void) => fresh(cluster.failure),
      watches: { add },
    },
    access: {
      whileOpen: () => () => undefined,
      check: () => undefined,
      narrowed: (spec: unknown) => spec,
    },
    load: { called: () => undefined },
    pace: { run: (read: () => void) => read() },
    stream: { outlivesLeader: true },
  } as unknown as ClientWatchesParts);
  const sink = { created: vi.fn(), initial: vi.fn(), events: vi.fn(), progress: vi.fn(), ended: vi.fn() };
  watches.add({ spec: {}, startRevision, initial: false } as WatchRequest, sink);
  return { machine, cluster, sink, begunAt: () => add.mock.calls.map(([, revision]) => revision) };
}

it("a watch from a revision begins without a leader", () => {
  expect(watchWithoutLeader(3).begunAt()).toEqual([3]);
});

it("a watch without a start revision waits for a leader, and starts after all acknowledged writes", () => {
  const { machine, cluster, sink, begunAt } = watchWithoutLeader(0);
  vi.advanceTimersByTime(10 * operationBounds.watchStartRetryMs);
  expect(begunAt()).toEqual([]);
  machine.revision = 9;
  delete cluster.failure;
  vi.advanceTimersByTime(10 * operationBounds.watchStartRetryMs);
  expect(begunAt()).toEqual([10]);
  expect(sink.ended).not.toHaveBeenCalled();
});
