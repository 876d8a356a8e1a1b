import { expect, it } from "vitest";
import { StateReader } from "../../operations/state-reader.ts";
import type { StateMachine } from "../../state-machine/index.ts";
import { acquisitions } from "./acquisitions.ts";
import { fakeReader } from "./reader.test-support.ts";

const place = (revision: number): string => `/lock/${String(revision).padStart(16, "0")}`;

/** A lock queue. Each entry exists from one revision up to, but not including, another. */
const queue = [
  { path: place(100), until: 5_000 },
  { path: place(200), until: 300 },
  { path: place(400), until: Number.POSITIVE_INFINITY },
  { path: place(9_000), until: Number.POSITIVE_INFINITY },
];
const reader = fakeReader({
  list: (_path, { revision = 0 }) => {
    const there = queue.filter(({ path, until }) => Number(path.slice(-16)) <= revision && revision < until);
    return { nodes: there.slice(0, 1) };
  },
});

function stateAt(revision: number, compactedRevision: number): StateReader {
  const machine = { revision, compactedRevision, timeOf: (at) => at * 10 } as StateMachine;
  return new StateReader({ machine, read: (read) => read(), afterApply: (read) => read() });
}

it("a lock's acquisition time is that of the previous release, or 0 for a waiter or after compaction", async () => {
  const paths = [place(400), place(9_000), place(100), "/lock/data"];
  expect(await acquisitions({ paths }, reader, stateAt(1_000_000, 150))).toEqual({
    timesMs: [50_000, 0, 0, 0],
  });
});

it("reports the entry's creation as the acquisition of a free lock or a permit", async () => {
  const free = fakeReader({ list: () => ({ nodes: [{ path: place(7) }] }) });
  const permit = place(8).replace("/lock", "/pool/held");
  const shared = place(8).replace("/lock", "/rw/read");
  expect(await acquisitions({ paths: [place(7), permit, shared] }, free, stateAt(9, 0))).toEqual({
    timesMs: [70, 80, 0],
  });
});

it("the holder of a read-write lock acquires it when the last earlier rival leaves", async () => {
  const entries = [
    ["read", 100, 700],
    ["read", 150, 500],
    ["write", 200, 900],
    ["read", 300, 2_000],
    ["read", 1_000, 2_000],
  ].map(([kind, from, until]) => ({ path: place(from).replace("/lock", `/lock/${kind}`), from, until }));
  const list = (queue, { revision }) => ({
    nodes: entries.filter(
      ({ path, from, until }) => path.startsWith(queue) && from <= revision && revision < until,
    ),
  });
  const timesAt = async (revision, ...chosen) =>
    (
      await acquisitions(
        { paths: chosen.map((at) => entries[at].path) },
        fakeReader({ list }),
        stateAt(revision, 0),
      )
    ).timesMs;
  expect(await timesAt(400, 0, 1, 2, 3)).toEqual([1_000, 1_500, 0, 0]);
  expect(await timesAt(800, 2, 3)).toEqual([7_000, 0]);
  expect(await timesAt(1_500, 3, 4)).toEqual([9_000, 10_000]);
});
