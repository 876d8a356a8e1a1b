import { expect, it } from "vitest";
import { ChangeCache } from "./change-cache.ts";

const entry = {
  key: "/a",
  value: new Uint8Array(10_000),
  createRevision: 1,
  modRevision: 1,
  version: 1,
  lease: 0,
};

function isHit(cache: ChangeCache, seq: number): boolean {
  let hit = true;
  const change = cache.get(seq, () => {
    hit = false;
    return { seq, revision: seq, key: entry.key, entry, previous: undefined };
  });
  expect(change.seq).toBe(seq);
  return hit;
}

it("the change cache keeps the latest changes within its byte limit", () => {
  for (let later = 0; later < 30; later += 1) {
    const cache = new ChangeCache(100_000);
    for (let seq = 0; seq <= later; seq += 1) isHit(cache, seq);
    expect(isHit(cache, 0), `after ${later} others`).toBe(later < 9);
  }
});

it("keeps a change that is read often during a scan", () => {
  const cache = new ChangeCache(100_000);
  isHit(cache, 0);
  for (let seq = 1; seq < 100; seq += 1) expect([isHit(cache, seq), isHit(cache, 0)]).toEqual([false, true]);
});
