import { describe, expect, it, vi } from "vitest";
import { eventually } from "../../../../test/eventually.js";
import { scriptedCluster } from "../../../test-support/scripted-cluster.js";
import { codeOf, gate, workRecipes } from "../../../test-support/work-recipes.js";
import { Fenced } from "../../errors/quorate-error.js";
import { op } from "../../kv/op.js";
import { untilAborted } from "../../process/abort-listeners.js";
import { enclosingMarkers } from "../../process/work-context.js";

const { startNode, open } = scriptedCluster();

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
    ["put", (client, options) => client.put("/data", "1", options)],
    ["put with a condition", (client, options) => client.put("/data", "1", { ifModRevision: 0, ...options })],
    ["put with a TTL", (client, options) => client.put("/data", "1", { ttlMs: 60_000, ...options })],
    ["delete", (client, options) => client.delete("/data", options)],
    ["txn", (client, options) => client.txn({ then: [op.put("/data", "1")] }, options)],
    ["transact", (client, options) => client.transact((tx) => tx.put("/data", "1"), options)],
    ["send", (client, options) => client.queue("/queue").send("1", options)],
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

  it("stay fenced when `withLock` has given the function up after holdMaxMs", async () => {
    const { client } = await setUp();
    const [givenUp, written] = [gate(), gate()];
    const work = () => givenUp.opened.then(() => codeOf(client.put("/data", "1"))).then(written.open);
    expect(await codeOf(client.withLock("/l", work, { holdMaxMs: 1 }))).toBe("FENCED");
    givenUp.open();
    expect(await written.opened).toBe("FENCED");
  });
});

describe("a function's lock does not fence", () => {
  it("concurrent work of the same client, or another client", async () => {
    const { node, client, afterLoss } = await setUp();
    const second = await open(node);
    const lost = gate();
    const concurrent = lost.opened.then(() => codeOf(client.put("/data", "1")));
    const codes = await afterLoss(async () => {
      lost.open();
      return [await concurrent, await codeOf(second.put("/data", "2"))];
    });
    expect(codes).toEqual(["applied", "applied"]);
  });

  it("a task or a nested function that outlives it", async () => {
    const { client, afterLoss } = await setUp();
    const [entered, settled] = [gate(), gate()];
    const write = () => settled.opened.then(() => codeOf(client.put("/data", "1")));
    const tasks = await afterLoss(async () => {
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

  it("the recipes' own writes", async () => {
    const { client, afterLoss } = await setUp();
    await afterLoss(async () => {
      await client.ids("/ids").next();
      const lock = await client.lock("/other");
      await client.requestRelease("/other");
      await lock.release();
      await client.releaseLock(await client.lockDetached("/detached", 60_000));
      await client.register("/services/api", "a:1");
    });
    expect((await client.get("/ids"))?.text()).toBe("101");
    expect((await client.list("/services/api")).nodes).toHaveLength(1);
  });

  it("another caller's listener on a cache that the function opened", async () => {
    const { node, client, afterLoss } = await setUp();
    const [opened, written] = [gate(), gate()];
    const listening = opened.opened.then((cache) =>
      cache.onChange(() => written.open(codeOf(client.put("/seen", "1")))),
    );
    const code = await afterLoss(async () => {
      opened.open(await client.cache("/cached"));
      await listening;
      await (await open(node)).put("/cached/a", "1");
      return written.opened;
    });
    expect(code).toBe("applied");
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
