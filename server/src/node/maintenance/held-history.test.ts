import { beforeEach, expect, it } from "vitest";
import { bounds } from "../../bounds.ts";
import { nodeBounds } from "../bounds.ts";
import { HeldHistory } from "./held-history.ts";

const { historyHeldMs } = bounds;
const { historyHeldMax } = nodeBounds;
const none = Number.POSITIVE_INFINITY;

let held: HeldHistory;

beforeEach(() => {
  held = new HeldHistory();
});

/** Converts a revision to the value sent in a heartbeat or heartbeat response. */
function told(revision: number): number {
  return revision === none ? 0 : revision;
}

it("holds a revision between page requests, and releases it when they stop", () => {
  held.holdForPaging(7, 0);
  held.holdForPaging(9, 0);
  expect(held.oldest(historyHeldMs - 1)).toBe(7);
  held.holdForPaging(9, historyHeldMs - 1);
  expect(held.oldest(historyHeldMs)).toBe(9);
  expect(held.oldest(2 * historyHeldMs)).toBe(none);
});

it("holds the oldest revision being read, however many newer ones are read", () => {
  held.holdForPaging(1, 0);
  for (let revision = 2; revision < 4 * historyHeldMax; revision++) held.holdForPaging(revision, 1);
  expect(held.oldest(2)).toBe(1);
});

it("holds a revision without a time limit until its reader releases it", () => {
  const release = held.hold(5);
  expect(held.oldest(100 * historyHeldMs)).toBe(5);
  release();
  expect(held.oldest(0)).toBe(none);
});

it("the leader holds a revision that is read at a follower until the follower releases it", () => {
  const follower = new HeldHistory();
  follower.holdForPaging(7, 0);
  held.record(2, told(follower.own(0)), 0);
  held.record(3, 0, 0);
  expect(held.oldest(0)).toBe(7);
  held.record(2, told(follower.own(historyHeldMs)), historyHeldMs);
  expect(held.oldest(historyHeldMs)).toBe(none);
});

it("a new leader does not compact revisions being paged through on other nodes until the page timeout", () => {
  const last = new HeldHistory();
  last.record(3, 7, 0);
  held.record("leader", told(last.oldest(0)), 0);
  // The previous leader is now a follower without readers.
  held.record(1, told(last.own(1)), 1);
  expect(held.oldest(historyHeldMs - 1)).toBe(7);
  // A follower never reports the leader's hold back as its own.
  expect(held.own(1)).toBe(none);
  expect(held.oldest(historyHeldMs)).toBe(none);
});
