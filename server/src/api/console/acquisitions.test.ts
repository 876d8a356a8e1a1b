import { expect, it } from "vitest";
import { StateReader } from "../../operations/state-reader.js";
import type { StateMachine } from "../../state-machine/index.js";
import { acquisitions } from "./acquisitions.js";
import { fakeReader } from "./reader.test-support.js";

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
