import { expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { exitCode } from "../../errors/exit-code.ts";
import type { Interruption } from "../../signals/interruption.ts";
import { acquire, type Held, type Queueing } from "./hold.ts";

const held = {} as Held;

/** Returns the outcome of `--wait 0` for the given `--timeout` and cluster response. */
async function withoutWaiting(timeoutMs: number, answer: "free" | "taken" | "none"): Promise<unknown> {
  const queue = (_: Quorate, { signal, onWait }: Queueing): Promise<Held> =>
    new Promise((resolve, reject) => {
      if (answer !== "none") setTimeout(() => (answer === "free" ? resolve(held) : onWait()), 20);
      signal.addEventListener("abort", () => reject(signal.reason));
    });
  const client = { state: "connected" } as Quorate;
  const interruption = { signal: new AbortController().signal, by: undefined } as Interruption;
  const request = { noun: "lock", waitMs: 0, acquire: queue };
  return await acquire(client, request, interruption, timeoutMs).catch((error: unknown) => error);
}

it("--wait 0 acquires a free lock if the cluster responds within --timeout", async () => {
  expect(await withoutWaiting(60_000, "free")).toBe(held);
});

it("--wait 0 reports a lock as held only if another holder was observed", async () => {
  expect(await withoutWaiting(60_000, "taken")).toMatchObject({ exitCode: exitCode.failed });
  expect(await withoutWaiting(1, "none")).toMatchObject({ exitCode: exitCode.unavailable });
});
