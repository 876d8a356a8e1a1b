import { expect, it } from "vitest";
import { eventuallyPasses } from "../../../../test/eventually.ts";
import { bounds } from "../../bounds.ts";
import { nextTurn } from "../../node/next-turn.ts";
import type { RangeResult } from "../../state-machine/index.ts";
import { put, TestMachine } from "../../state-machine/machine.test-support.ts";
import { Limiters } from "../limits/limiters.ts";
import { RequestClient } from "../origin.ts";
import { keyRange } from "../ranges.ts";
import { ReadPace } from "./read-pace.ts";
import { readInSteps } from "./reserved-steps.ts";
import { readUnpagedInSteps } from "./unpaged-read.ts";

const KEYS = 2_100;

it("only large ranges wait while unread responses take all the response memory", async () => {
  const t = new TestMachine();
  for (let at = 0; at < KEYS; at++) {
    t.run(put(`/small/${at}`));
    t.run(put(`/large/${at}`, "x".repeat(1_000)));
  }
  const limits = { userRequestsPerSecondMax: 0, userRequestsInFlightMax: 0 };
  const limiter = new Limiters(limits, t).of("", "127.0.0.1:1");
  const unread = limiter.reserve(bounds.largeResponsesBytesMax, () => undefined);
  await nextTurn();
  const pace = new ReadPace();
  const served: string[] = [];
  // More than the memory for small responses takes at once.
  const small = Array.from({ length: 20 }, () => "/small");
  for (const path of ["/large", ...small]) {
    const range = { ...keyRange(`${path}/`), end: `${path}0`, limit: 0 };
    readInSteps<RangeResult>(pace, {
      client: new RequestClient({ user: "" }, "", limiter, undefined, () => undefined),
      bytesMax: bounds.unpagedResponseBytesMax,
      begin: (bytesMax) => readUnpagedInSteps(() => t.machine, range, bytesMax),
      done: (result) =>
        served.push(result.kind === "range" && result.entries.length === KEYS ? path : "error"),
    });
  }
  await eventuallyPasses(() => expect(served).toEqual(small));
  unread.release();
  await eventuallyPasses(() => expect(served).toEqual([...small, "/large"]));
});
