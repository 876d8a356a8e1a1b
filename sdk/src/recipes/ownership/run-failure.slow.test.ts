import { runInNewContext } from "node:vm";
import { expect, it, vi } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { untilAborted } from "../../process/abort-listeners.ts";
import type { Held } from "./held.ts";
import type { RunFailure } from "./options.ts";

steadyClock();
const { startNode, open } = scriptedCluster();

/** An error of another realm, as Node.js's own errors are under Jest. */
const foreign = (fields: object): unknown => Object.assign(runInNewContext("new Error('foreign')"), fields);
const reset = new Error("socket hang up");

it.each<[string, unknown, boolean]>([
  ["an AbortError of another realm", foreign({ name: "AbortError" }), false],
  ["axios's CanceledError", foreign({ name: "CanceledError", code: "ERR_CANCELED" }), false],
  ["any other error", reset, true],
  ["a value that is not an error", null, true],
])("after a lost leadership, %s ends only that run", async (_, thrown, isReported) => {
  const client = await open(await startNode());
  const failures: RunFailure[] = [];
  let runs = 0;
  const work = async (signal: AbortSignal, { path }: Held): Promise<string> => {
    if (++runs > 1) return "led again";
    await client.delete(path);
    await untilAborted(signal);
    throw thrown;
  };
  const onFailure = (failure: RunFailure): unknown => failures.push(failure);
  expect(await client.runWhileLeading("/e", "me", work, { onFailure })).toBe("led again");
  expect(failures.map(({ error }) => [error.code, error.cause])).toEqual(
    isReported ? [["FENCED", thrown]] : [],
  );
});

it("an error that precedes the notification of the loss ends only that run, with a warning", async () => {
  const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const node = await startNode();
  const client = await open(node);
  let runs = 0;
  const work = async (_: AbortSignal, { path }: Held): Promise<number> => {
    if (++runs > 1) return runs;
    node.watches.withholdsEvents = true;
    await node.store.delete(path);
    throw reset;
  };
  expect(await client.runWhileLocked("/l", work)).toBe(2);
  expect(warnings.mock.calls.map(([message]) => message)).toEqual([
    "runWhileLocked /l: the work failed after the ownership was lost: socket hang up",
  ]);
});

it("after the caller's stop, a cancellation is recognized by name, code or cause", async () => {
  const client = await open(await startNode());
  const stopWith = (make: (signal: AbortSignal) => unknown): Promise<unknown> => {
    const stop = new AbortController();
    const work = (signal: AbortSignal): never => {
      stop.abort("shutting down");
      throw make(signal);
    };
    return client.runWhileLocked("/l", work, { signal: stop.signal });
  };
  const cancellations = [
    () => foreign({ name: "AbortError" }),
    () => foreign({ name: "CanceledError" }),
    () => foreign({ code: "ABORT_ERR" }),
    () => new Error("request failed", { cause: foreign({ code: "ERR_CANCELED" }) }),
    ({ reason }: AbortSignal) => new Error("query failed", { cause: reason }),
  ];
  for (const make of cancellations) expect(await stopWith(make)).toBeUndefined();
  const circular = new Error("circular");
  circular.cause = circular;
  for (const error of [reset, circular]) await expect(stopWith(() => error)).rejects.toBe(error);
});

it("a worker reports the error from a partition that moves away, also during its own leave", async () => {
  const node = await startNode();
  const failures: RunFailure[] = [];
  const failsOnAbort = (signal: AbortSignal): Promise<never> =>
    untilAborted(signal).then(() => Promise.reject(reset));
  const options = { settleMs: 20, onFailure: (failure: RunFailure) => failures.push(failure) };
  const first = await (await open(node)).partitions("/work", 2, failsOnAbort, options);
  await eventually(() => first.owned.length === 2);
  const second = await (await open(node)).partitions("/work", 2, untilAborted, options);
  await eventually(() => second.owned.length === 1 && failures.length === 1);
  expect([first.signal.aborted, first.owned.length, failures[0]?.error.cause]).toEqual([false, 1, reset]);
  await first.leave();
  expect(failures.map(({ error }) => error.cause)).toEqual([reset, reset]);
});
