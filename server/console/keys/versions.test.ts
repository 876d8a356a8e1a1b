import { afterEach, expect, it, vi } from "vitest";
import { versionsUpTo } from "./versions.ts";

afterEach(() => vi.unstubAllGlobals());

/** Pages through a key that has a version at every `step`-th revision, and returns the version numbers. */
async function listed({ versions, step, start = 0, compacted = 0, asOf = 0 }) {
  const entries = Array.from({ length: versions }, (_, at) => ({
    version: `${at + 1}`,
    modRevision: `${start + (at + 1) * step}`,
  }));
  const between = (from, to) => entries.filter(({ modRevision }) => modRevision >= from && modRevision <= to);
  vi.stubGlobal("fetch", async (url, { body }) => {
    const { revision, fromRevision, toRevision, limit } = JSON.parse(body);
    if (url.endsWith("status"))
      return Response.json({ revision: start + versions * step + 5, compactedRevision: compacted });
    if (url.endsWith("get")) return Response.json({ entry: between(0, revision).at(-1) });
    const events = between(Math.max(fromRevision, compacted), toRevision).map((entry) => ({ entry }));
    return Response.json({ events: events.slice(0, limit), more: events.length > limit });
  });
  const numbers = new Set();
  for (let to = asOf; ;) {
    const { events, older, isCompacted } = await versionsUpTo("/k", to);
    // A page that was offered has something new.
    expect(events.some(({ entry }) => !numbers.has(Number(entry.version)))).toBe(true);
    for (const { entry } of events) numbers.add(Number(entry.version));
    if (older === undefined) return { numbers: [...numbers], isCompacted };
    to = older;
  }
}

const down = (from, to) => Array.from({ length: from - to + 1 }, (_, at) => from - at);

it.each([1, 7, 500])(
  "the pages have every version of a key that changes every %i revisions",
  async (step) => {
    for (const versions of [1, 200, 201, 650])
      expect(await listed({ versions, step })).toEqual({ numbers: down(versions, 1), isCompacted: false });
  },
);

it("offers no older page after version 1 of a key that is younger than the store", async () =>
  expect((await listed({ versions: 30, step: 1, start: 5_000 })).numbers).toEqual(down(30, 1)));

it("as of a revision, the list begins with the version of that time", async () =>
  expect((await listed({ versions: 260, step: 2, asOf: 13 })).numbers).toEqual(down(6, 1)));

it("after a compaction, lists the oldest retained version, and says that others are gone", async () => {
  expect(await listed({ versions: 2, step: 2, compacted: 6 })).toEqual({ numbers: [2], isCompacted: true });
  expect(await listed({ versions: 5, step: 2, compacted: 6 })).toEqual({
    numbers: [5, 4, 3],
    isCompacted: true,
  });
  expect(await listed({ versions: 2, step: 2, compacted: 3 })).toEqual({
    numbers: [2, 1],
    isCompacted: false,
  });
});
