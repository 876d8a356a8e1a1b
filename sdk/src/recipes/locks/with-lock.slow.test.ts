import { describe, expect, it, vi } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { OutcomeUnknown, OwnershipLost } from "../../errors/quorate-error.ts";
import { untilAborted } from "../../process/abort-listeners.ts";

steadyClock();
const { startNode, open } = scriptedCluster();

const never = (): Promise<never> => new Promise(() => undefined);

describe("withLock", () => {
  it("runs the work under the lock, and releases it whether the work returns or throws", async () => {
    const node = await startNode();
    const client = await open(node);
    const holder = await client.withLock("/l", () => client.leader("/l"), { value: "me" });
    expect(holder?.name).toBe("me");
    const own = new Error("own");
    await expect(client.withLock("/l", () => Promise.reject(own))).rejects.toBe(own);
    expect(node.store.entries.size).toBe(0);
  });

  it("ends a nested call after 30 s with an explanation, without running its work", async () => {
    const node = await startNode();
    const client = await open(node, { sessionTtlMs: 600_000 });
    const inner = vi.fn();
    const nested = client.withLock("/l", () => client.withLock("/l", inner));
    const rejected = expect(nested).rejects.toThrow(/within 30 s: .*another call of this client/);
    await eventually(() => node.store.entries.size === 2);
    // Advance in steps, so that the node's responses arrive in between.
    for (let ms = 0; ms < 30_000; ms += 100) await vi.advanceTimersByTimeAsync(100);
    await rejected;
    expect(inner).not.toHaveBeenCalled();
  });

  it("runs the work once and rejects if the session expired, although the work returned", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node);
    const work = vi.fn(async (signal: AbortSignal) => {
      await node.store.endLease(client.sessionId);
      node.breakSessions();
      await untilAborted(signal);
      return "charged";
    });
    await expect(client.withLock("/l", work)).rejects.toBeInstanceOf(OwnershipLost);
    expect(work).toHaveBeenCalledOnce();
  });

  it("rejects if the lock was broken, even if the work returns before the client is notified", async () => {
    const node = await startNode();
    const client = await open(node);
    node.watches.withholdsEvents = true;
    const broken = client.withLock("/l", (_, { path }) => node.store.delete(path));
    await expect(broken).rejects.toMatchObject({ code: "FENCED" });
  });

  it("rejects with the loss instead of a library's cancellation, but keeps other errors", async () => {
    const client = await open(await startNode());
    const failAfterLoss = (error: Error): Promise<unknown> =>
      client.withLock("/l", async (signal, { path }) => {
        await client.delete(path);
        await untilAborted(signal);
        throw error;
      });
    const canceled = Object.assign(new Error("canceled"), { code: "ERR_CANCELED" });
    await expect(failAfterLoss(canceled)).rejects.toMatchObject({ code: "FENCED" });
    for (const own of [new Error("own"), new OutcomeUnknown("put")]) {
      await expect(failAfterLoss(own)).rejects.toBe(own);
    }
  });

  it("passes the caller's abort to the work, and holds the lock until the work returns", async () => {
    const node = await startNode();
    const client = await open(node);
    const stop = new AbortController();
    const work = async (signal: AbortSignal): Promise<unknown> => {
      stop.abort("enough");
      await client.get("/other");
      return [signal.reason, node.store.entries.size];
    };
    expect(await client.withLock("/l", work, { signal: stop.signal })).toEqual(["enough", 1]);
  });

  it("returns the result if only the release gets no response", async () => {
    const node = await startNode();
    const client = await open(node, { requestTimeoutMs: 200 });
    const work = (): string => {
      node.onOperation = ({ operation }) => ({ kind: operation.case === "delete" ? "ignore" : "serve" });
      return "done";
    };
    expect(await client.withLock("/l", work)).toBe("done");
  });
});

describe("holdMaxMs", () => {
  const exceeded = { code: "FENCED", message: expect.stringContaining("longer than holdMaxMs, 50 ms") };

  it("ends withLock although the work never settles, and the next waiter acquires the lock", async () => {
    const client = await open(await startNode());
    const hung = client.withLock("/l", never, { holdMaxMs: 50 });
    const next = client.withLock("/l", () => "next");
    await expect(hung).rejects.toMatchObject(exceeded);
    expect(await next).toBe("next");
  });

  it("releases every kind of lock", async () => {
    const node = await startNode();
    const client = await open(node);
    const options = { holdMaxMs: 50 };
    const held = await Promise.all([
      client.lock("/a", options),
      client.tryLock("/b", options),
      client.readLock("/c", options),
      client.writeLock("/d", options),
      client.semaphore("/e", 2, options),
      client.lockAll(["/f", "/g"], options),
    ]);
    await eventually(() => node.store.entries.size === 0);
    for (const each of held) expect(each?.signal.reason).toMatchObject(exceeded);
  });

  it("does not count the wait", async () => {
    const client = await open(await startNode());
    await client.lock("/b", { holdMaxMs: 600 });
    const [both, single] = [
      client.lockAll(["/a", "/b"], { holdMaxMs: 300 }),
      client.withLock("/b", (signal) => signal.aborted, { holdMaxMs: 300 }),
    ];
    expect([await single, (await both).signal.aborted]).toEqual([false, false]);
  });
});
