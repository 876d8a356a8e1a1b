import { expect, it } from "vitest";
import { PeerRoundTrips } from "./peer-round-trips.ts";

const trips = (): { readonly all: PeerRoundTrips; readonly sumOf: (id: number) => number | undefined } => {
  const all = new PeerRoundTrips();
  return { all, sumOf: (id) => all.durations.get(id)?.sumMs };
};

it("measures the round trip of each non-overlapping heartbeat, per member", () => {
  const { all, sumOf } = trips();
  for (const id of [2, 3]) all.sent(id, 0);
  all.received(2, 1);
  all.received(3, 40);
  all.sent(2, 100);
  all.received(2, 102);
  expect([sumOf(2), sumOf(3)]).toEqual([3, 40]);
});

it("does not time a heartbeat sent while another is in flight", () => {
  const { all, sumOf } = trips();
  for (const ms of [0, 10, 20]) all.sent(2, ms);
  for (const ms of [30, 40]) all.received(2, ms);
  all.sent(2, 45);
  all.received(2, 50);
  expect(sumOf(2)).toBe(30);
  all.received(2, 75);
  all.sent(2, 80);
  all.received(2, 82);
  expect(sumOf(2)).toBe(32);
});

it("round-trip timing recovers from lost heartbeats and ignores unmatched responses", () => {
  const { all, sumOf } = trips();
  all.received(2, 0);
  for (let ms = 0; ms < 10_000; ms += 100) all.sent(2, ms);
  all.sent(2, 10_000);
  all.received(2, 10_001);
  expect(sumOf(2)).toBe(1);
});

it("drops a removed member's round-trip times, even with a response in flight", () => {
  const { all } = trips();
  for (const id of [1, 2]) {
    all.sent(id, 0);
    all.received(id, 5);
  }
  all.sent(2, 10);
  all.keep(new Set([1]));
  all.received(2, 15);
  expect([...all.durations.keys()]).toEqual([1]);
});
