import { connect, createServer, type Server, type Socket } from "node:net";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { standStill } from "../../test-support/standstill.ts";
import { CATCH_UP_MAX_MS, Deadline, DeadlineTicks } from "./deadline.ts";

describe("a deadline", () => {
  beforeEach(() => {
    vi.useFakeTimers({
      toFake: ["setTimeout", "clearTimeout", "performance"],
    });
  });
  afterEach(() => {
    vi.useRealTimers();
  });

  it("a deadline fires once, on time, after pending I/O has been read", async () => {
    const passed = vi.fn();
    const deadline = new Deadline(500, passed);
    vi.advanceTimersByTime(499);
    expect([deadline.passed, deadline.leftMs]).toEqual([false, 1]);
    vi.advanceTimersByTime(2);
    await new Promise((resolve) => setImmediate(resolve));
    expect([deadline.passed, deadline.leftMs]).toEqual([true, 0]);
    vi.advanceTimersByTime(5_000);
    expect(passed).toHaveBeenCalledOnce();
  });

  it("a cancelled or infinite deadline never fires and leaves no timer", () => {
    const passed = vi.fn();
    new Deadline(500, passed).cancel();
    expect(new Deadline(Number.POSITIVE_INFINITY, passed).leftMs).toBe(Number.POSITIVE_INFINITY);
    expect(vi.getTimerCount()).toBe(0);
    vi.advanceTimersByTime(5_000);
    expect(passed).not.toHaveBeenCalled();
  });
});

describe("after a process pause", () => {
  let server: Server;
  let socket: Socket;
  beforeEach(async () => {
    server = createServer((each) => each.write("answer"));
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  });
  afterEach(() => {
    socket.destroy();
    server.close();
  });

  it("data that arrived during a pause is read before a deadline fires", async () => {
    const address = server.address();
    if (address === null || typeof address === "string") throw new Error("no port");
    const order: string[] = [];
    await new Promise<void>((resolve) => {
      socket = connect(address.port, "127.0.0.1", () => {
        new Deadline(10, () => {
          order.push("passed");
          resolve();
        });
        standStill(200);
      });
      socket.on("data", () => order.push("answered"));
    });
    expect(order).toEqual(["answered", "passed"]);
  });
});

describe("deadlines that share a ticker", () => {
  it("deadlines use the current time while the process runs normally", () => {
    const ticks = new DeadlineTicks(20, 0);
    expect([20, 41, 65, 100].map((nowMs) => ticks.tick(nowMs))).toEqual([20, 41, 65, 100]);
  });

  it("deadlines are deferred after a pause by its length, up to a limit", () => {
    const ticks = new DeadlineTicks(20, 0);
    expect([320, 340, 600, 620, 640].map((nowMs) => ticks.tick(nowMs))).toEqual([0, 0, 0, 620, 640]);
    const laterMs = 100_000;
    expect(ticks.tick(laterMs)).toBe(640);
    expect(ticks.tick(laterMs + CATCH_UP_MAX_MS)).toBe(laterMs + CATCH_UP_MAX_MS);
  });

  it("deadlines still fire in a process whose timers are always late", () => {
    const ticks = new DeadlineTicks(20, 0);
    const judged = [200, 400, 600, 800].map((nowMs) => ticks.tick(nowMs));
    expect(judged).toEqual([0, 400, 400, 800]);
  });
});
