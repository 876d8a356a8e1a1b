import { expect, it } from "vitest";
import { checkDials } from "./dials.ts";
import { violationOf } from "./hand-made-run.test-support.ts";

const CLOSED_MS = 100_000;
const judged = (...dials) => violationOf(() => checkDials({ dials, trueMs: CLOSED_MS }));
const handshake = (atMs, settledMs, more = {}) => ({
  endpoint: "n1:7400",
  knowsMembers: true,
  atMs,
  connectedMs: atMs,
  settledMs,
  ...more,
});

it("limits refused dials, and handshakes much more", () => {
  const every = (ms, more) =>
    judged(...Array.from({ length: 60 }, (_, i) => handshake(i * ms, i * ms + 1, more)));
  const refused = { connectedMs: undefined };
  expect([every(50, refused), every(25, refused)]).toEqual([undefined, "CLIENT"]);
  expect([every(1_000), every(500)]).toEqual([undefined, "CLIENT"]);
});

it("allows a second pending handshake only where it may reach another node", () => {
  const overlapping = (more) => judged(handshake(0, 2_000, more), handshake(1_000, 3_000, more));
  expect(overlapping()).toBe("CLIENT");
  expect(overlapping({ endpoint: "service:7400" })).toBeUndefined();
  expect(overlapping({ knowsMembers: false })).toBeUndefined();
});

it("lets a client end a handshake only after 20 s, or by closing", () => {
  const ended = (atMs, settledMs) => judged(handshake(atMs, settledMs, { isAbandoned: true }));
  expect([ended(0, 8_000), ended(0, 20_000), ended(CLOSED_MS - 1, CLOSED_MS)]).toEqual([
    "CLIENT",
    undefined,
    undefined,
  ]);
});
