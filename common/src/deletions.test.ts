import { expect, it } from "vitest";
import { DeletionFinder } from "./deletions.ts";

/** The keys that one revision deleted. Revision N happens at second N, unless `timeMs` is given. */
function deleted(revision, keys, { written = 1, timeMs = revision * 1_000, path = "/a/", ...previous } = {}) {
  return Array.from({ length: keys }, (_, at) => ({
    path: `${path}${String(revision * 1_000 + at).padStart(16, "0")}`,
    revision,
    timeMs,
    previous: { modRevision: written, lease: 0, ...previous },
  }));
}

function found(...revisions) {
  const finder = new DeletionFinder();
  for (const key of revisions.flat()) finder.add(key);
  return finder.finish();
}

it("finds the latest deletion, and the largest before it", () => {
  expect(
    found(...[10, 400, 20, 300].map((keys, at) => deleted(5 + at, keys, { written: 4 + at }))),
  ).toMatchObject({
    latest: { revision: 8, lastRevision: 8, keys: 300, timeMs: 8_000 },
    earlier: { revision: 6, keys: 400 },
  });
  expect(found()).toEqual({ latest: undefined, earlier: undefined });
});

it("counts keys that were deleted one by one as one deletion", () => {
  const script = Array.from({ length: 30 }, (_, at) => deleted(40 + 2 * at, 1));
  expect(found(...script)).toMatchObject({
    latest: { revision: 40, lastRevision: 98, keys: 30 },
    earlier: undefined,
  });
});

it.each([
  [
    "subdirectories",
    [
      ["/a/x/", 50],
      ["/a/y/", 40],
      ["/a/z/", 2],
    ],
  ],
  [
    "keys and subdirectories",
    [
      ["/a/y/", 40],
      ["/a/", 1],
      ["/a/z/", 3],
    ],
  ],
  [
    "batches of one directory",
    [
      ["/a/", 128],
      ["/a/", 128],
      ["/a/", 7],
    ],
  ],
])("counts a loop over %s as one deletion", (_, parts) => {
  const keys = parts.map(([path, count], at) => deleted(10 + at, count, { path }));
  expect(found(...keys).latest).toMatchObject({ revision: 10, lastRevision: 12, keys: keys.flat().length });
});

it("a finished message is no deletion, but a deleted queue is", () => {
  const path = "/a/messages/ready-9/";
  const [message] = deleted(10, 1, { path });
  const finished = [message, { ...message, path: `${message.path}/deliveries` }];
  expect(found(finished).latest).toBeUndefined();
  expect(found(finished, deleted(11, 2, { path })).latest).toMatchObject({ revision: 11, keys: 2 });
});

it.each([
  ["was written after it began", deleted(12, 1, { written: 11 })],
  ["was deleted minutes later", deleted(12, 1, { timeMs: 200_000 })],
  [
    "was deleted with one that was written after it began",
    [...deleted(12, 1, { path: "/b/" }), ...deleted(12, 1, { path: "/b/c/", written: 11 })],
  ],
  ["was deleted with the rest of the directory", deleted(12, 5)],
  ["was deleted with the rest, which is all in one subdirectory", deleted(12, 5, { path: "/a/conf/" })],
])("a deletion does not include a key that %s", (_, later) =>
  expect(found(deleted(10, 1), later).latest).toMatchObject({ revision: 12, keys: later.length }),
);

it("counts a key whose TTL had time left, but no key that may have ended with its lease", () => {
  const leased = (ttlMs) => ({
    path: "/a/k",
    revision: 9,
    timeMs: 60_000,
    previous: { modRevision: 1, lease: 7, timeMs: 1, ttlMs },
  });
  expect(found(deleted(5, 3), [leased(3_600_000)]).latest?.lastRevision).toBe(9);
  for (const ttlMs of [60_000, undefined])
    expect(found(deleted(5, 3), [leased(ttlMs)]).latest?.lastRevision).toBe(5);
});
