import { expect, it } from "vitest";
import { acquisitions } from "./acquisitions.js";
import type { Ask } from "./ask.js";

const place = (revision: number): string => `/lock/${String(revision).padStart(16, "0")}`;

/** A queue in which each has a place from one revision until before another. */
const queue = [
  { path: place(100), until: 5_000 },
  { path: place(200), until: 300 },
  { path: place(400), until: Number.POSITIVE_INFINITY },
  { path: place(9_000), until: Number.POSITIVE_INFINITY },
];
const ask: Ask = async (call, { revision }) => {
  if (call === "Cluster/status") return { revision: "1000000", compactedRevision: "150" };
  const at = Number(revision);
  const there = queue.filter(({ path, until }) => Number(path.slice(-16)) <= at && at < until);
  return { nodes: there.slice(0, 1).map(({ path }) => ({ path })) };
};

it("finds when the one before left, however long ago, and nothing for who waits or came before all history", async () => {
  const paths = [place(400), place(9_000), place(100), "/lock/data"];
  expect(await acquisitions({ paths }, ask)).toEqual({ revisions: [5_000, 0, 0, 0] });
});

it("takes who found the lock free, or has a permit, for its holder from the first moment on", async () => {
  const free: Ask = async (call) =>
    call === "Cluster/status" ? { revision: "9" } : { nodes: [{ path: place(7) }] };
  const permit = place(8).replace("/lock", "/pool/held");
  const reader = place(8).replace("/lock", "/rw/read");
  expect(await acquisitions({ paths: [place(7), permit, reader] }, free)).toEqual({ revisions: [7, 8, 0] });
});
