import type { Quorate } from "@quorate/sdk";
import { afterEach, beforeEach, expect, it, vi } from "vitest";
import { exitCode } from "../../errors/exit-code.js";
import type { Interruption } from "../../signals/interruption.js";
import { acquire, type Held, type Queueing } from "./hold.js";

const TIMEOUT_MS = 5_000;
const held = {} as Held;

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** What `--wait 0` comes to, if the cluster answers after that many milliseconds. */
async function withoutWaiting(afterMs: number, answer: "free" | "taken"): Promise<unknown> {
  const queue = (_: Quorate, { signal, onWait }: Queueing): Promise<Held> =>
    new Promise((resolve, reject) => {
      setTimeout(() => (answer === "free" ? resolve(held) : onWait()), afterMs);
      signal.addEventListener("abort", () => reject(signal.reason));
    });
  const client = { state: "connected" } as Quorate;
  const interruption = { signal: new AbortController().signal, by: undefined } as Interruption;
  const request = { noun: "lock", waitMs: 0, acquire: queue };
  const outcome = acquire(client, request, interruption, TIMEOUT_MS).catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  return await outcome;
}

it("--wait 0 gets a free lock from a cluster that answers within --timeout", async () => {
  expect(await withoutWaiting(TIMEOUT_MS - 1, "free")).toBe(held);
});

it("--wait 0 says that a lock is not free only if somebody was seen to have it", async () => {
  expect(await withoutWaiting(10, "taken")).toMatchObject({ exitCode: exitCode.failed });
  expect(await withoutWaiting(TIMEOUT_MS + 1, "free")).toMatchObject({ exitCode: exitCode.unavailable });
});
