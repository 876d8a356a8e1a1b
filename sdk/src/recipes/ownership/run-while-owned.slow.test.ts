import { describe, expect, it, vi } from "vitest";
import { ErrorCode, wireErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import {
  Closed,
  DeadlineExceeded,
  Fenced,
  InvalidArgument,
  OutcomeUnknown,
  PermissionDenied,
  QuorateError,
} from "../../errors/quorate-error.ts";
import type { Lock } from "../locks/lock.ts";
import type { RunFailure } from "./options.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

const aborted = (signal: AbortSignal): Promise<void> =>
  new Promise((resolve) => signal.addEventListener("abort", () => resolve(), { once: true }));

const queue = (node: ScriptedNode): string[] => [...node.store.entries.keys()];

describe("runWhileLocked and runWhileLeading", () => {
  it("resolves with the work's result and leaves no keys behind", async () => {
    const node = await startNode();
    const client = await open(node);
    const led = client.runWhileLeading("/e", "me", async (_, leadership) => {
      await client.put("/led", "1", { fence: leadership });
      return (await client.leader("/e"))?.name;
    });
    expect(await led).toBe("me");
    const failure = new Error("the work failed");
    const fails = client.runWhileLocked("/l", () => Promise.reject(failure));
    await expect(fails).rejects.toBe(failure);
    expect(queue(node)).toEqual(["/led"]);
  });

  it("runWhileLocked fails if its first acquisition is rejected, but retries later rejections", async () => {
    const node = await startNode();
    const client = await open(node);
    const isPut = ({ operation }: { operation: { case?: string | undefined } }): boolean =>
      operation.case === "put" || operation.case === "txn";
    for (const code of [ErrorCode.PERMISSION_DENIED, ErrorCode.QUOTA_EXCEEDED]) {
      node.onOperation = (asked) => (isPut(asked) ? { kind: "answer", code } : { kind: "serve" });
      const refused = { code: wireErrorCode(code) };
      await expect(client.runWhileLocked("/l", () => 1)).rejects.toMatchObject(refused);
      await expect(client.everyCron("/c", "* * * * *", () => 1)).rejects.toMatchObject(refused);
      node.onOperation = () => ({ kind: "serve" });
      await client.put("/q/messages/ready-9/0000000000000001", "a");
      node.onOperation = (asked) => (isPut(asked) ? { kind: "answer", code } : { kind: "serve" });
      await expect(client.queue("/q").consume(() => 1)).rejects.toMatchObject(refused);
    }
    node.onOperation = () => ({ kind: "serve" });
    let refusals = 0;
    const runs = client.runWhileLocked("/l", async (signal, lock) => {
      if (refusals > 0) return "again";
      node.onOperation = (asked) => {
        if (!isPut(asked) || ++refusals > 2) return { kind: "serve" };
        return { kind: "answer", code: ErrorCode.PERMISSION_DENIED };
      };
      const told = aborted(signal);
      await client.delete(lock.path);
      await told;
      return undefined;
    });
    expect(await runs).toBe("again");
  });

  it("a standby whose session expires retries until it can queue again", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const [owner, client] = [await open(node), await open(node)];
    const lock = await owner.lock("/l");
    const runs = client.runWhileLocked("/l", () => "led");
    await eventually(() => queue(node).length === 2);
    let refusals = 0;
    node.onOperation = ({ operation }) => {
      if (operation.case !== "put" || ++refusals > 2) return { kind: "serve" };
      return { kind: "answer", code: ErrorCode.SPACE_EXCEEDED };
    };
    await node.store.endLease(client.sessionId);
    node.breakSessions();
    await eventually(() => queue(node).length === 2);
    expect(refusals).toBe(3);
    await lock.release();
    expect(await runs).toBe("led");
  });

  it("stores a value that identifies the lock's holder", async () => {
    const client = await open(await startNode());
    const holder = (): Promise<string | undefined> => client.leader("/l").then((leader) => leader?.name);
    expect(await client.runWhileLocked("/l", holder, { value: "worker-1" })).toBe("worker-1");
    await using _lock = await client.lock("/l", { value: "worker-2" });
    expect(await holder()).toBe("worker-2");
  });

  it("does not restart work that releases its own lock, whether it then returns or throws", async () => {
    const client = await open(await startNode());
    const runs: number[] = [];
    const done = client.runWhileLocked("/l", async (_, lock) => {
      await lock.release();
      return runs.push(lock.token);
    });
    expect(await done).toBe(1);
    const closed = client.runWhileLocked("/l", async (signal, lock) => {
      await lock.release();
      signal.throwIfAborted();
    });
    await expect(closed).rejects.toMatchObject({ code: "CLOSED" });
  });

  it("aborting the signal stops the work and waits for it to return", async () => {
    const node = await startNode();
    const client = await open(node);
    const stop = new AbortController();
    const events: string[] = [];
    const runs = client.runWhileLocked(
      "/l",
      async (signal) => {
        events.push("begun");
        await aborted(signal);
        expect(queue(node)).toHaveLength(1);
        events.push("ended");
        signal.throwIfAborted();
      },
      { signal: stop.signal },
    );
    await eventually(() => events.length === 1);
    stop.abort();
    expect(await runs).toBeUndefined();
    expect(events).toEqual(["begun", "ended"]);
    expect(queue(node)).toEqual([]);
  });

  it("leaves the lock queue when aborted while waiting", async () => {
    const node = await startNode();
    const [owner, client] = [await open(node), await open(node)];
    await using _lock = await owner.lock("/l");
    const stop = new AbortController();
    let ran = false;
    const work = (): void => {
      ran = true;
    };
    const runs = client.runWhileLocked("/l", work, { signal: stop.signal });
    await eventually(() => queue(node).length === 2);
    stop.abort();
    expect(await runs).toBeUndefined();
    await eventually(() => queue(node).length === 1);
    expect(ran).toBe(false);
  });

  it("does not start the work after an abort, even if the lock was just acquired", async () => {
    const client = await open(await startNode());
    const stop = new AbortController();
    const begun: string[] = [];
    const work = (signal: AbortSignal, { key }: Lock): Promise<void> => {
      begun.push(key);
      stop.abort();
      return signal.aborted ? Promise.resolve() : aborted(signal);
    };
    // Both locks are granted in the same response.
    const runs = ["/l", "/m"].map((key) => client.runWhileLocked(key, work, { signal: stop.signal }));
    await Promise.all(runs);
    expect(begun).toEqual(["/l"]);
  });

  it("restarts the work with a new token after session expiry, once the previous run has ended", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node);
    const stop = new AbortController();
    const tokens: number[] = [];
    let running = 0;
    const runs = client.runWhileLeading(
      "/e",
      "me",
      async (signal, { token }) => {
        tokens.push(token);
        running += 1;
        expect(running).toBe(1);
        await aborted(signal);
        await new Promise((resolve) => setTimeout(resolve, 20));
        running -= 1;
      },
      { signal: stop.signal },
    );
    for (let session = 1; session <= 2; session += 1) {
      await eventually(() => tokens.length === session);
      await node.store.endLease(client.sessionId);
      node.breakSessions();
    }
    await eventually(() => tokens.length === 3);
    stop.abort();
    await runs;
    expect(tokens).toEqual([...new Set(tokens)].sort((a, b) => a - b));
    expect(queue(node)).toEqual([]);
  });

  it("restarts the work after another client deletes its lock or queue entry", async () => {
    const node = await startNode();
    const [client, other] = [await open(node), await open(node)];
    const stop = new AbortController();
    let runs = 0;
    const work = async (signal: AbortSignal): Promise<void> => {
      runs += 1;
      await aborted(signal);
      // Simulates a write after the lock was lost.
      await client.put("/late", "1", { fence: { key: "/l", token: 1 } });
    };
    const done = client.runWhileLocked("/l", work, { signal: stop.signal });
    await eventually(() => runs === 1);
    const lock = other.lock("/l");
    await eventually(() => queue(node).length === 2);
    await other.delete(queue(node)[0] ?? "");
    await using held = await lock;
    await eventually(() => queue(node).length === 2);
    await other.delete(queue(node).find((path) => path !== held.path) ?? "");
    await held.release();
    await eventually(() => runs === 2);
    stop.abort();
    await done;
    expect(node.store.entries.has("/late")).toBe(false);
  });

  it("is stopped by close, and cannot be started afterwards", async () => {
    const node = await startNode();
    const client = await open(node);
    const begun: AbortSignal[] = [];
    const runs = client.runWhileLocked("/l", (signal) => {
      begun.push(signal);
      return aborted(signal);
    });
    await eventually(() => begun.length === 1);
    await client.close();
    expect(await runs).toBeUndefined();
    await expect(client.runWhileLocked("/l", () => 1)).rejects.toMatchObject({ code: "CLOSED" });
  });

  it("restarts the work after each transient error, and reports the error", async () => {
    const node = await startNode();
    const client = await open(node, { requestTimeoutMs: 50 });
    const failures: RunFailure[] = [];
    const runs: number[] = [];
    const serve = (): void => {
      node.onOperation = () => ({ kind: "serve" });
    };
    const refused = (code: ErrorCode): Promise<unknown> => {
      node.onOperation = ({ operation }) =>
        operation.case === "put" ? { kind: "answer", code } : { kind: "serve" };
      return client.put("/done", "1").finally(serve);
    };
    const steps: ((lock: Lock) => Promise<unknown>)[] = [
      () => refused(ErrorCode.NO_QUORUM),
      () => refused(ErrorCode.SPACE_EXCEEDED),
      async () => {
        node.onOperation = ({ operation }) => ({
          kind: operation.case === "put" ? "apply-silently" : "serve",
        });
        await client.put("/done", "1").finally(serve);
      },
      () => Promise.reject(new DeadlineExceeded("no response")),
      () => Promise.resolve("done"),
    ];
    const work = (_: AbortSignal, lock: Lock): unknown => {
      const step = steps[runs.length];
      runs.push(lock.token);
      return step?.(lock);
    };
    const onFailure = (failure: RunFailure): unknown => failures.push(failure);
    await expect(client.runWhileLocked("/l", work, { onFailure })).resolves.toBe("done");
    expect(failures.map(({ error, key, attempt }) => [error.code, key, attempt])).toEqual([
      ["NO_QUORUM", "/l", 1],
      ["SPACE_EXCEEDED", "/l", 2],
      ["OUTCOME_UNKNOWN", "/l", 3],
      ["DEADLINE_EXCEEDED", "/l", 4],
    ]);
    expect(runs).toEqual([...new Set(runs)].sort((a, b) => a - b));
  });

  it("fails after one run with the work's own timeout or stale fence on a healthy cluster", async () => {
    const client = await open(await startNode());
    const failing: [string, () => Promise<unknown>][] = [
      ["DEADLINE_EXCEEDED", () => client.until("/reply", (entry) => entry !== undefined, { timeoutMs: 10 })],
      ["DEADLINE_EXCEEDED", () => client.lock("/taken", { timeoutMs: 10 })],
      ["DEADLINE_EXCEEDED", () => client.transact(() => new Promise(() => undefined), { timeoutMs: 10 })],
      ["FENCED", () => client.put("/done", "1", { fence: { key: "/stale", token: 1 } })],
    ];
    await client.lock("/taken");
    for (const [code, step] of failing) {
      const work = vi.fn(step);
      await expect(client.runWhileLocked("/l", work)).rejects.toMatchObject({ code });
      await expect(client.runWhileLeading("/e", "me", work)).rejects.toMatchObject({ code });
      expect(work).toHaveBeenCalledTimes(2);
    }
  });

  it("runs again when a fence rejects a write because the lock itself was lost", async () => {
    expectWarnings("FENCED");
    const client = await open(await startNode());
    let runs = 0;
    const work = async (_: AbortSignal, lock: Lock): Promise<number> => {
      runs += 1;
      if (runs > 1) return runs;
      // The error arrives before the client has seen the deletion.
      void client.delete(lock.path);
      throw new Fenced("lost");
    };
    expect(await client.runWhileLocked("/l", work)).toBe(2);
  });

  it("restarts work whose block and `await using` disposal both fail, as in an outage", async () => {
    const client = await open(await startNode());
    const both = (error: Error, suppressed: Error): Error =>
      Object.assign(new Error("both"), { name: "SuppressedError", error, suppressed });
    const [late, unknown, own] = [
      new DeadlineExceeded("late"),
      new OutcomeUnknown("release"),
      new Error("own"),
    ];
    const failures: unknown[] = [];
    const onFailure = ({ error }: RunFailure): unknown => failures.push(error);
    const thrown = [both(unknown, both(unknown, late)), both(unknown, own)];
    let runs = 0;
    const work = (): never => {
      throw thrown[runs++];
    };
    await expect(client.runWhileLocked("/l", work, { onFailure })).rejects.toBe(thrown[1]);
    expect(failures).toEqual([late]);

    const stop = new AbortController();
    const stopped = async (signal: AbortSignal): Promise<never> => {
      stop.abort();
      throw both(unknown, signal.reason);
    };
    expect(await client.runWhileLocked("/l", stopped, { signal: stop.signal })).toBeUndefined();
  });

  it("warns about each failure when there is no onFailure listener", async () => {
    const warnings = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
    const client = await open(await startNode());
    let runs = 0;
    const work = (): number => {
      runs += 1;
      if (runs < 5) throw new DeadlineExceeded("too late");
      return runs;
    };
    expect(await client.runWhileLeading("/e", "me", work)).toBe(5);
    const warning = [
      "runWhileLeading /e: the run failed: too late",
      { type: "QuorateWarning", code: "DEADLINE_EXCEEDED" },
    ];
    expect(warnings.mock.calls).toEqual(Array(4).fill(warning));
  });

  it("rejects with an application error from the work", async () => {
    const client = await open(await startNode());
    const own = [
      new Error("own"),
      new InvalidArgument("wrong"),
      new PermissionDenied("no right"),
      new Closed("another client"),
      undefined,
    ];
    for (const error of own) {
      const { rejects } = expect(client.runWhileLocked("/l", () => Promise.reject(error)));
      if (error === undefined || !("code" in error)) await rejects.toBe(error);
      else await rejects.toMatchObject({ code: error.code, message: error.message, outcome: "unknown" });
    }
    // A copy of an application's subclass would lack its private fields.
    const declined = new (class extends QuorateError {})("INVALID_ARGUMENT", "declined");
    await expect(client.runWhileLocked("/l", () => Promise.reject(declined))).rejects.toBe(declined);
    expect(declined.outcome).toBe("unknown");
    const mine = AbortSignal.abort();
    const cancels = client.runWhileLocked("/l", () => client.put("/a", "1", { signal: mine }));
    await expect(cancels).rejects.toMatchObject({ code: "CANCELLED" });
  });

  it("the work's signal shows a lost lock on first access, before any timer fires", async () => {
    const client = await open(await startNode());
    const seen: boolean[][] = [];
    const runs = client.runWhileLocked("/l", (signal, lock) => {
      if (seen.length > 0) return;
      const { signal: kept } = lock;
      const before = [signal.aborted, kept.aborted, client.sessionSignal.aborted];
      const nowMs = performance.now();
      const clock = vi.spyOn(performance, "now").mockReturnValue(nowMs + 11_000);
      seen.push(before, [signal.aborted, kept.aborted, client.sessionSignal.aborted]);
      clock.mockRestore();
    });
    await runs;
    expect(seen).toEqual([
      [false, false, false],
      [true, true, true],
    ]);
  });
});
