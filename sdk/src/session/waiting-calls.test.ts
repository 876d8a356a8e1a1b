import { expect, it } from "vitest";
import { bounds } from "../bounds.ts";
import { WaitingCalls } from "./waiting-calls.ts";

it("drops cancelled waiters, resumes the others together, and rejects waiters beyond the limit", async () => {
  const events: { readonly resolve: () => void; readonly reject: (reason: Error) => void }[] = [];
  const calls = new WaitingCalls(() => new Promise((resolve, reject) => events.push({ resolve, reject })));
  const late = new Error("too late");
  await expect(calls.wait(() => Promise.reject(late))).rejects.toBe(late);
  expect([calls.size, events.length]).toEqual([0, 1]);
  const waiting = Array.from({ length: bounds.pendingOperationsMax }, () => calls.wait((event) => event));
  await expect(calls.wait((event) => event)).rejects.toMatchObject({ code: "OVERLOADED" });
  events[0]?.resolve();
  await Promise.all(waiting);
  const failing = expect(calls.wait((event) => event)).rejects.toBe(late);
  events[1]?.reject(late);
  await failing;
  expect([calls.size, events.length]).toEqual([0, 2]);
});
