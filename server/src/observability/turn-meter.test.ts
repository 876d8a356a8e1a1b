import { describe, expect, it } from "vitest";
import { eventuallyPasses } from "../../../test/eventually.ts";
import { during } from "../node/turn-shares.ts";
import { observabilityBounds } from "./bounds.ts";
import { TurnMeter } from "./turn-meter.ts";

/** A meter that samples every 10 ms, or after each longer iteration. */
function measuring() {
  const warnings: object[] = [];
  const meter = new TurnMeter({
    debug: () => undefined,
    warn: (about: object) => void warnings.push(about),
  });
  let nowMs = 0;
  let cpuMs = 0;
  let idleMs = 0;
  const turn = (wallMs: number, usedMs: number, waitedMs = 0): void => {
    nowMs += waitedMs + wallMs;
    cpuMs += usedMs;
    idleMs += waitedMs;
    meter.sample(nowMs, cpuMs, idleMs);
  };
  const idle = (): void => {
    for (let samples = 0; samples < 3; samples += 1) turn(10, 0);
  };
  turn(0, 0);
  return { meter, warnings, turn, idle, now: () => nowMs };
}

describe("the event-loop meter", () => {
  it("measures event-loop iterations in CPU time, not wall-clock time", () => {
    const { meter, warnings, turn, idle } = measuring();
    turn(400, 30);
    turn(80, 70);
    idle();
    expect(Object.fromEntries(meter.longest)).toEqual({ other: 70 });
    expect(warnings).toEqual([{ cause: "other", cpuMs: 70 }]);
  });

  it("separates garbage collection pauses from the iteration that contains them", () => {
    const { meter, turn, idle, now } = measuring();
    turn(10, 1);
    const beganMs = now();
    turn(200, 100);
    // Garbage collection took half of the iteration, and the thread ran for half of the wall-clock time.
    meter.collected(beganMs + 20, 100);
    idle();
    expect(Object.fromEntries(meter.longest)).toEqual({ other: 50, collector: 50 });
  });

  it("does not count idle time as part of the next iteration", () => {
    const { meter, turn, idle, now } = measuring();
    const beganMs = now() + 900;
    turn(100, 100, 900);
    meter.collected(beganMs, 80);
    idle();
    expect(Object.fromEntries(meter.longest)).toEqual({ other: 20, collector: 80 });
  });

  it("attributes an iteration to the task that took longest", () => {
    const { meter, turn, idle } = measuring();
    const until = performance.now() + 5;
    during("state", () => {
      while (performance.now() < until);
    });
    turn(6, 6);
    idle();
    expect([...meter.longest.keys()]).toContain("state");
  });

  it("a started meter measures iterations of the real event loop", async () => {
    const meter = new TurnMeter({ debug: () => undefined, warn: () => undefined });
    using _ = meter.start();
    await eventuallyPasses(() => {
      const until = performance.now() + 100;
      while (performance.now() < until);
      expect(meter.longest.get("other")).toBeGreaterThan(20);
    });
  });

  it("the longest iteration is forgotten after the retention period", () => {
    const { meter, turn, idle } = measuring();
    turn(60, 60);
    idle();
    turn(observabilityBounds.longestTurnKeptMs, 0);
    idle();
    expect(meter.longest.get("other")).toBe(60);
    turn(observabilityBounds.longestTurnKeptMs, 0);
    idle();
    expect(meter.longest.get("other") ?? 0).toBe(0);
  });
});
