import { AsyncLocalStorage } from "node:async_hooks";
import { describe, expect, it, vi } from "vitest";
import { eventually, sleep } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { codeOf, gate, workRecipes } from "../../../test-support/work-recipes.ts";
import { Fenced } from "../../errors/quorate-error.ts";
import { untilAborted } from "../../process/abort-listeners.ts";
import { enclosingMarkers } from "../../process/work-context.ts";

const { startNode, open } = scriptedCluster();

/** Begins a call with the clock set ahead. */
function later(aheadMs, call) {
  const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + aheadMs);
  try {
    return call();
  } finally {
    clock.mockRestore();
  }
}

async function setUp(options = {}) {
  const node = await startNode();
  const client = await open(node, options);
  /** Removes a holder's entry, as `quorate unlock` does. */
  const unlock = ({ key, token }) => node.store.delete(`${key}/${String(token).padStart(16, "0")}`);
  const lose = async (lock) => {
    await unlock(lock);
    await untilAborted(lock.signal);
  };
  /** Runs `work` in a function that has lost its lock, and returns its result. */
  const afterLoss = async (work) => {
    let result: unknown;
    const running = client.withLock("/lost", async (_, lock) => {
      await lose(lock);
      result = await work(lock);
    });
    await expect(running).rejects.toMatchObject({ code: "FENCED" });
    return result;
  };
  return { node, client, unlock, lose, afterLoss };
}

describe("the writes of a function under a lock", () => {
  it.each(workRecipes)("are fenced by %s, before the client knows of the loss", async (_, begin) => {
    const { node, client, unlock } = await setUp();
    const codes = [];
    let hasRun = false;
    const work = async (_, owned) => {
      if (hasRun) return;
      hasRun = true;
      codes.push(await codeOf(client.put("/data", "held")));
      node.watches.withholdsEvents = true;
      await unlock(owned);
      codes.push(await codeOf(client.put("/data", "lost")));
    };
    begin(client, work).catch(() => undefined);
    await eventually(() => codes.length === 2);
    expect(codes).toEqual(["applied", "FENCED"]);
  });

  it.each([
    ["put with a condition", (client, options) => client.put("/data", "1", { ifModRevision: 0, ...options })],
    ["put with a TTL", (client, options) => client.put("/data", "1", { ttlMs: 60_000, ...options })],
  ])("include %s, unless it has `fence: null`", async (_, write) => {
    const { client, afterLoss } = await setUp();
    const codes = await afterLoss(async () => [
      await codeOf(write(client, {})),
      await codeOf(write(client, { fence: null })),
    ]);
    expect(codes).toEqual(["FENCED", "applied"]);
  });

  it("cannot take the null of an unavailable Web Lock as their fence", async () => {
    const { client } = await setUp();
    await client.writeLock("/l/a");
    const codes = await client
      .lockManager("/l")
      .request("a", { ifAvailable: true }, async (lock) => [
        await codeOf(client.put("/data", "1", { fence: lock })),
        await codeOf(client.put("/skipped", "1")),
        await codeOf(client.requestRelease("/l/a")),
        await codeOf(client.ids("/ids").next()),
      ]);
    expect(codes).toEqual(["INVALID_ARGUMENT", "applied", "applied", "applied"]);
  });

  it("use an explicit fence instead", async () => {
    const { client, afterLoss } = await setUp();
    const other = await client.lock("/other");
    const codes = await afterLoss(async () => [
      await codeOf(client.put("/data", "1", { fence: other })),
      await codeOf(client.fenced(other).put("/data", "2")),
    ]);
    expect(codes).toEqual(["applied", "applied"]);
  });

  it("carry the innermost lock, and fail once an outer one is known to be lost", async () => {
    const { node, client, unlock, afterLoss } = await setUp();
    const write = () => codeOf(client.put("/data", "1"));
    expect(await afterLoss(() => client.withLock("/inner", write))).toBe("FENCED");
    node.watches.withholdsEvents = true;
    const codes = await client.withLock("/outer", async () => {
      let inner: string;
      const nested = client.withLock("/inner", async (_, lock) => {
        await unlock(lock);
        inner = await write();
      });
      await nested.catch(() => undefined);
      return [inner, await write()];
    });
    expect(codes).toEqual(["FENCED", "applied"]);
  });

  it.each([
    ["before", true],
    ["after", false],
  ])(
    "stay fenced in the other branches when one is refused %s the client knows of the loss",
    async (_, isUnaware) => {
      const { node, client, unlock, lose } = await setUp();
      node.watches.withholdsEvents = isUnaware;
      const settled = gate();
      const write = () => client.put("/data", "stale");
      let late: Promise<string>;
      let underNewLock: Promise<string>;
      const running = client.withLock("/l", async (_, lock) => {
        await (isUnaware ? unlock(lock) : lose(lock));
        late = codeOf(settled.opened.then(write));
        underNewLock = codeOf(
          settled.opened.then(() => client.withLock("/l", () => client.put("/new", "1"))),
        );
        await Promise.all([write(), late]);
      });
      expect(await codeOf(running)).toBe("FENCED");
      settled.open();
      expect(await Promise.all([late, underNewLock, codeOf(client.put("/other", "1"))])).toEqual([
        "FENCED",
        "applied",
        "applied",
      ]);
      expect(await client.get("/data")).toBeUndefined();
    },
  );

  it("do not use up a queue's messages, because a nested consumer stops at the loss", async () => {
    const { client, lose } = await setUp();
    const queue = client.queue("/queue");
    const handler = vi.fn(() => client.put("/data", "1"));
    const running = client.withLock("/l", async (_, lock) => {
      const consuming = queue.consume(handler, { retryDelayMs: 1 });
      await lose(lock);
      await queue.send("1", { fence: null });
      await consuming;
    });
    expect(await codeOf(running)).toBe("FENCED");
    expect(handler).not.toHaveBeenCalled();
    expect(await queue.count()).toMatchObject({ ready: 1, dead: 0 });
  });

  it("succeed in a clean-up after the caller's signal was aborted, since the lock is still held", async () => {
    const { client } = await setUp();
    const stop = new AbortController();
    const work = () => {
      stop.abort();
      return codeOf(client.put("/data", "stopped"));
    };
    expect(await client.withLock("/l", work, { signal: stop.signal })).toBe("applied");
  });

  it("continue without the lock if the function releases it, but fail if other code does", async () => {
    const { client } = await setUp();
    const write = () => codeOf(client.put("/data", "1"));
    expect(await client.withLock("/l", (_, lock) => lock.release().then(write))).toBe("applied");
    const held = gate();
    void held.opened.then((lock) => lock.release());
    const interrupted = client.withLock("/l", (signal, lock) => {
      held.open(lock);
      return untilAborted(signal).then(write);
    });
    expect(await interrupted).toBe("FENCED");
  });

  it("stay fenced if the function releases a lock that it has lost", async () => {
    const { client, afterLoss } = await setUp();
    expect(await afterLoss((lock) => lock.release().then(() => codeOf(client.put("/data", "1"))))).toBe(
      "FENCED",
    );
  });

  it("include those of a lazy promise that it returns", async () => {
    const { node, client, unlock } = await setUp();
    node.watches.withholdsEvents = true;
    const written = gate();
    const lazy = (lock) => ({
      then: (resolve) => resolve(unlock(lock).then(() => written.open(codeOf(client.put("/data", "1"))))),
    });
    await codeOf(client.withLock("/l", (_, lock) => lazy(lock)));
    expect(await written.opened).toBe("FENCED");
  });

  it.each(workRecipes)("include those of its abort listeners, in %s", async (_, begin) => {
    const { node, client } = await setUp({ onStateChange: () => undefined });
    const [entered, ended] = [gate(), gate()];
    const writes = [];
    const work = async (signal, owned) => {
      if (writes.length > 0) return;
      for (const each of [signal, owned.signal]) {
        const write = () => codeOf(client.put("/data", "1"));
        each.addEventListener("abort", () => writes.push(ended.opened.then(write)));
      }
      entered.open();
      await untilAborted(signal);
      setTimeout(ended.open);
    };
    begin(client, work).catch(() => undefined);
    await entered.opened;
    await node.store.endLease(client.sessionId);
    node.breakSessions();
    await ended.opened;
    expect(new Set(await Promise.all(writes))).toEqual(new Set(["FENCED"]));
  });

  it("are refused for 20 s after it has thrown, and then belong to no function", async () => {
    const { client } = await setUp({ sessionTtlMs: 100_000 });
    let inContext: (write: () => Promise<unknown>) => Promise<unknown>;
    const failing = client.withLock("/l", () => {
      inContext = AsyncLocalStorage.snapshot();
      throw new Error("the mail server is down");
    });
    await expect(failing).rejects.toThrow("the mail server");
    const write = () => inContext(() => client.put("/data", "1"));
    await expect(write()).rejects.toThrow(/no longer holds \/l; pass \{ fence: lock \}.*\{ fence: null \}/);
    expect([await codeOf(later(15_000, write)), await codeOf(later(20_000, write))]).toEqual([
      "FENCED",
      "applied",
    ]);
  });

  it("stay fenced when `withLock` has given the function up after holdMaxMs", async () => {
    const { client } = await setUp();
    const [givenUp, written] = [gate(), gate()];
    const work = () => givenUp.opened.then(() => codeOf(client.put("/data", "1"))).then(written.open);
    expect(await codeOf(client.withLock("/l", work, { holdMaxMs: 1 }))).toBe("FENCED");
    givenUp.open();
    expect(await written.opened).toBe("FENCED");
  });
});

describe("a write without a context", () => {
  /** Starts a function that keeps running until `finish`. */
  async function running(client, options = {}) {
    const [entered, finished] = [gate(), gate()];
    const work = (_, lock) => {
      entered.open(lock);
      return finished.opened;
    };
    const ended = codeOf(client.withLock("/l", work, options));
    const finish = () => {
      finished.open();
      return ended;
    };
    return { lock: await entered.opened, finish };
  }

  it("is refused while a function runs without its lock, for at most 20 s", async () => {
    const { client, lose } = await setUp({ sessionTtlMs: 100_000 });
    const write = () => client.put("/data", "1");
    const first = await running(client);
    await write();
    await lose(first.lock);
    await expect(write()).rejects.toThrow(/has lost \/l; pass \{ fence: lock \}.*\{ fence: null \}/);
    await client.put("/data", "1", { fence: null });
    await client.withLock("/other", write);
    await first.finish();
    await write();
    const second = await running(client);
    await lose(second.lock);
    expect([await codeOf(later(15_000, write)), await codeOf(later(20_000, write))]).toEqual([
      "FENCED",
      "applied",
    ]);
    await second.finish();
  });

  it("is refused after a pause, before any timer has told of the loss", async () => {
    const { client } = await setUp();
    const { finish } = await running(client);
    expect(await codeOf(later(11_000, () => client.put("/data", "1")))).toBe("FENCED");
    await finish();
  });

  it("is refused while a partition's function outlasts drainMs", async () => {
    const { client } = await setUp();
    const [entered, finished] = [gate(), gate()];
    const work = () => {
      entered.open();
      return finished.opened;
    };
    const onFailure = vi.fn();
    const worker = await client.partitions("/work", 1, work, { settleMs: 1, drainMs: 1, onFailure });
    await entered.opened;
    await worker.leave();
    expect(await codeOf(client.put("/data", "1"))).toBe("FENCED");
    expect(onFailure.mock.calls[0][0].error.message).toContain("did not end within drainMs");
    finished.open();
  });

  it.each([
    ["holdMaxMs", { holdMaxMs: 1 }, (lock) => untilAborted(lock.signal)],
    ["a release by other code", {}, (lock) => lock.release()],
  ])("is applied after %s, which the application has chosen", async (_, options, end) => {
    const { client } = await setUp();
    const { lock, finish } = await running(client, options);
    await end(lock);
    expect(await codeOf(client.put("/data", "1"))).toBe("applied");
    await finish();
  });

  it("is applied if `onStateChange` makes it, to restore the keys of a session", async () => {
    const writes = [];
    const onStateChange = async (state) => {
      await sleep(1);
      if (state === "connected") writes.push(codeOf(client.put("/alive", "1", { lease: "session" })));
    };
    const { node, client } = await setUp({ onStateChange });
    await eventually(() => writes.length === 1);
    const { finish } = await running(client);
    await node.store.endLease(client.sessionId);
    node.breakSessions();
    await eventually(() => writes.length === 2);
    expect(await Promise.all(writes)).toEqual(["applied", "applied"]);
    await finish();
  });
});

describe("a function's lock does not fence", () => {
  it("another client", async () => {
    const { node, afterLoss } = await setUp();
    const second = await open(node);
    expect(await afterLoss(() => codeOf(second.put("/data", "2")))).toBe("applied");
  });

  it("a task or a nested function that outlives its return", async () => {
    const { client } = await setUp();
    const [entered, settled] = [gate(), gate()];
    const write = () => settled.opened.then(() => codeOf(client.put("/data", "1")));
    const tasks = await client.withLock("/l", async () => {
      const nested = client.withLock("/inner", () => {
        entered.open();
        return write();
      });
      await entered.opened;
      return [write(), nested];
    });
    settled.open();
    expect(await Promise.all(tasks)).toEqual(["applied", "applied"]);
  });

  it("a consumer that outlives it", async () => {
    const { client } = await setUp();
    const queue = client.queue("/queue");
    const [consuming] = await client.withLock("/l", () => [
      queue.consume(() => client.put("/data", "1"), { countMax: 1 }),
    ]);
    await queue.send("1");
    await consuming;
    expect((await client.get("/data"))?.text()).toBe("1");
  });

  it("the later steps of calls that it did not await", async () => {
    const { client } = await setUp();
    const writes = await client.withLock("/l", () => [
      client.put("/a", "1"),
      client.put("/b", "1", { ttlMs: 60_000 }),
      client.transact(async (tx) => tx.put("/c", String(await tx.get("/c")))),
      client.queue("/queue").send("1"),
    ]);
    expect(await Promise.all(writes.map(codeOf))).toEqual(Array(4).fill("applied"));
  });

  it("the recipes' own writes, or giving something up", async () => {
    const { node, client, afterLoss } = await setUp();
    const registration = await client.register("/services/api", "a:1");
    const lease = await client.lease(60_000);
    await client.put("/leased", "1", { lease });
    await afterLoss(async () => {
      await client.ids("/ids").next();
      await (await client.lock("/other")).release();
      await client.releaseLock(await client.lockDetached("/detached", 60_000));
      await registration.update({ load: 1 });
      await registration.leave();
      await lease.revoke();
    });
    expect([...node.store.entries.keys()]).toEqual(["/ids", "/ids/ids-record"]);
  });

  it("another caller's listener on a cache that the function opened", async () => {
    const { node, client } = await setUp();
    const [opened, written] = [gate(), gate()];
    const failing = client.withLock("/l", async () => {
      opened.open(await client.cache("/cached"));
      throw new Error("the mail server is down");
    });
    await expect(failing).rejects.toThrow("the mail server");
    (await opened.opened).onChange(() => written.open(codeOf(client.put("/seen", "1"))));
    await (await open(node)).put("/cached/a", "1");
    expect(await written.opened).toBe("applied");
  });

  it("the listeners of the session, although the function was first to notice its lapse", async () => {
    const writes = [];
    const write = () => writes.push(codeOf(client.put("/state", "1")));
    const { client } = await setUp({ onStateChange: (state) => state === "suspended" && write() });
    client.sessionSignal.addEventListener("abort", write);
    const running = client.withLock("/l", async (signal) => {
      const clock = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 11_000);
      void signal.aborted;
      clock.mockRestore();
      await eventually(() => writes.length === 2);
      await Promise.all(writes);
    });
    expect(await codeOf(running)).toBe("SESSION_EXPIRED");
    expect(await Promise.all(writes)).toEqual(["applied", "applied"]);
  });
});

it("a function that released its lock leaves no marker, although it rejects with another lock's loss", async () => {
  const { client } = await setUp();
  let leftBehind: Promise<unknown>;
  const running = client.withLock("/released", async (_, lock) => {
    await lock.release();
    leftBehind = new Promise((resolve) => setTimeout(() => resolve(enclosingMarkers()), 0));
    throw new Fenced("another lock was lost");
  });
  await expect(running).rejects.toMatchObject({ code: "FENCED" });
  expect(await leftBehind).toEqual([]);
});
