import { setImmediate } from "node:timers/promises";
import { expect, it } from "vitest";
import { StartCheck } from "./start-check.ts";

const known = { number: 3, nonce: "aa", before: [] };
const caller = { number: 4, nonce: "bb", before: ["aa"] };

/** A check for a member whose recorded process has a stream open, and whose address has the start `found`. */
function checkOf(found: string | undefined) {
  const peer = { isCalling: true, probes: 0 };
  const check = new StartCheck({
    isCalling: () => peer.isCalling,
    startAt: async () => {
      peer.probes += 1;
      return found;
    },
  });
  return { peer, judge: () => check.judge(2, caller, known) };
}

it("accepts a restart at once if the recorded process has closed its streams", () => {
  const { peer, judge } = checkOf(undefined);
  peer.isCalling = false;
  expect([judge(), peer.probes]).toEqual([undefined, 0]);
});

it("rejects a caller as a copy if the recorded process responds, even after that has stopped", async () => {
  const { peer, judge } = checkOf("3-aa");
  expect([judge(), judge(), peer.probes]).toEqual(["undecided", "undecided", 1]);
  await setImmediate();
  peer.isCalling = false;
  expect(judge()).toBe(known);
});

it("accepts a restart after a power failure, once the caller is found at the member's address", async () => {
  const { judge } = checkOf("4-bb");
  expect(judge()).toBe("undecided");
  await setImmediate();
  expect(judge()).toBeUndefined();
});

it("waits for the streams of a silent process to time out", async () => {
  const { peer, judge } = checkOf(undefined);
  judge();
  await setImmediate();
  expect([judge(), peer.probes]).toEqual(["undecided", 2]);
  peer.isCalling = false;
  expect(judge()).toBeUndefined();
});
