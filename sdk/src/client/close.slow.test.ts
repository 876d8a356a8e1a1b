import { describe, expect, it } from "vitest";
import { eventually, sleep } from "../../../test/eventually.ts";
import { expectWarnings } from "../../../test/warnings.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { codeOf, gate, workRecipes } from "../../test-support/work-recipes.ts";
import { untilAborted } from "../process/abort-listeners.ts";

steadyClock();
const { startNode, open } = scriptedCluster();

async function setUp() {
  const node = await startNode();
  const [client, other] = [await open(node), await open(node)];
  const isHeld = async ({ key, token }) =>
    (await codeOf(other.txn({ fence: { key, token, shared: true } }))) === "applied";
  /** Starts a function that ignores its signal, and ends on `finish`. */
  const start = async (begin = (client, work) => client.withLock("/l", work)) => {
    const [entered, finished] = [gate(), gate()];
    const ended = codeOf(
      begin(client, (signal, owned) => {
        entered.open({ signal, owned });
        return finished.opened;
      }),
    );
    return { ...(await entered.opened), finish: finished.open, ended };
  };
  return { node, client, other, isHeld, start };
}

const isPending = (promise, ms) => Promise.race([promise.then(() => false), sleep(ms).then(() => true)]);

describe("close", () => {
  it.each(workRecipes)(
    "aborts the function of %s, and keeps its lock until it has ended",
    async (name, begin) => {
      const { client, isHeld, start } = await setUp();
      const { signal, owned, finish } = await start(begin);
      const closes = [client.close(), client[Symbol.asyncDispose]()];
      if (name === "everyCron" || name === "consume") {
        const aborted = untilAborted(signal);
        expect(await isPending(aborted, 4_900)).toBe(true);
        expect(await isPending(aborted, 200)).toBe(false);
      }
      expect(signal.reason).toMatchObject({ code: "CLOSED" });
      expect(await isPending(Promise.race(closes), 9_000)).toBe(true);
      expect(await isHeld(owned)).toBe(true);
      finish();
      await Promise.all(closes);
      expect(await isHeld(owned)).toBe(false);
    },
  );

  it("leaves the lock of a function that does not end within the TTL to expire", async () => {
    expectWarnings("QUORATE_WORK_OUTLASTS_CLOSE");
    const { node, client, other, isHeld, start } = await setUp();
    const { owned } = await start();
    await client.close();
    expect(client.state).toBe("closed");
    expect(await isHeld(owned)).toBe(true);
    await other.close();
    const sent = () => node.requests.length + node.keepAlives.length;
    const sentBefore = sent();
    await sleep(11_000);
    expect(sent()).toBe(sentBefore);
  });

  it("does not let one slow function delay waiters, registrations or the locks of other functions", async () => {
    const { client, other, isHeld, start } = await setUp();
    const slow = await start();
    const quick = await start((client, work) => client.withLock("/quick", work));
    await other.lock("/busy");
    const waiting = codeOf(client.lock("/busy"));
    await client.register("/services/api", "a:1");
    const closing = client.close();
    quick.finish();
    expect([await waiting, await quick.ended]).toEqual(["CLOSED", "CLOSED"]);
    await sleep(500);
    expect([await isHeld(slow.owned), await isHeld(quick.owned)]).toEqual([true, false]);
    expect((await other.who("/busy")).waiters).toEqual([]);
    expect((await other.list("/services/api")).nodes).toEqual([]);
    slow.finish();
    await closing;
  });

  it("keeps the other locks that a running function may be using", async () => {
    const { client, isHeld, start } = await setUp();
    const { finish } = await start();
    const { locks } = await client.lockAll(["/a", "/b"]);
    const held = [...locks, await client.readLock("/r"), await client.semaphore("/s", 2)];
    const closing = client.close();
    await sleep(2_000);
    expect(await Promise.all(held.map(isHeld))).toEqual([true, true, true, true]);
    finish();
    await closing;
    expect(await Promise.all(held.map(isHeld))).toEqual([false, false, false, false]);
  });

  it("ends the calls and watches that a function waits for, and lets it take no further lock", async () => {
    const { client, other } = await setUp();
    await other.lock("/busy");
    let codes: string[] = [];
    const entered = gate();
    const running = client.withLock("/l", async () => {
      const waits = [
        client.watch("/w").next(),
        client.lock("/busy"),
        client.queue("/q").receive(),
        client.barrier("/b", 2),
      ];
      entered.open();
      codes = await Promise.all(waits.map(codeOf));
      codes.push(await codeOf(client.lock("/m")), await codeOf(client.withLock("/m", () => 1)));
    });
    const ended = codeOf(running);
    await entered.opened;
    await sleep(500);
    expect(await isPending(client.close(), 1_000)).toBe(false);
    expect([...codes, await ended]).toEqual(Array(7).fill("CLOSED"));
  });

  it("lets an aborted function read and write until it has ended", async () => {
    const { client, other } = await setUp();
    const entered = gate();
    const leading = client.runWhileLeading("/e", "a", async (signal, fence) => {
      entered.open();
      await untilAborted(signal);
      await sleep(100);
      await client.transact(async (tx) => tx.put("/id", String(await client.ids("/ids").next())), { fence });
      await client.queue("/q").send(String((await client.get("/id"))?.text()));
    });
    await entered.opened;
    await Promise.all([client.close(), leading]);
    expect((await other.queue("/q").receive({ timeoutMs: 1_000 })).text()).toBe("1");
    expect(await codeOf(client.put("/late", "1"))).toBe("CLOSED");
  });

  it("gives a consumer's function a working client, but stops everything else at once", async () => {
    const { client, other, isHeld, start } = await setUp();
    const leader = await start((client, work) => client.runWhileLeading("/e", "a", work));
    await client.register("/services/api", "a:1");
    const queue = client.queue("/q");
    for (const text of ["1", "2"]) await queue.send(text);
    const [entered, mayGoOn] = [gate(), gate()];
    const consuming = queue.consume(() =>
      client.withLock("/outer", async (signal) => {
        entered.open();
        await mayGoOn.opened;
        await client.withLock("/inner", () => client.put("/mail", String(signal.aborted)));
        await client.until("/mail", (entry) => entry !== undefined);
      }),
    );
    await entered.opened;
    const closing = client.close();
    expect(leader.signal.aborted).toBe(true);
    leader.finish();
    await sleep(500);
    expect([await isHeld(leader.owned), (await other.list("/services/api")).nodes]).toEqual([false, []]);
    expect(await codeOf(client.withLock("/new", () => 1))).toBe("CLOSED");
    mayGoOn.open();
    await Promise.all([closing, consuming]);
    expect((await other.get("/mail"))?.text()).toBe("false");
    expect(await other.queue("/q").count()).toMatchObject({ ready: 1, taken: 0 });
  });

  it("acknowledges a message whose function calls `done` after its signal was aborted", async () => {
    const { client, other } = await setUp();
    await client.queue("/q").send("1");
    await client.queue("/q").consume(async (signal, message) => {
      void client.close();
      await untilAborted(signal);
      await sleep(100);
      await message.done();
    });
    await client.close();
    expect(await other.queue("/q").count()).toMatchObject({ ready: 0, taken: 0 });
  });

  it("waits for a function that goes on after it has acknowledged its message", async () => {
    const { client, other } = await setUp();
    await client.queue("/q").send("1");
    const acknowledged = gate();
    const consuming = client.queue("/q").consume(async (_, message) => {
      await message.done();
      acknowledged.open();
      await sleep(500);
      await client.put("/receipt", "1");
    });
    await acknowledged.opened;
    await Promise.all([client.close(), consuming]);
    expect(await other.get("/receipt")).toBeDefined();
  });

  it("reports the error of a partition's function that it waits for", async () => {
    const { client } = await setUp();
    const [entered, failures] = [gate(), []];
    const work = async (signal) => {
      entered.open();
      await untilAborted(signal);
      await sleep(100);
      throw new Error("the last flush failed");
    };
    const worker = await client.partitions("/w", 1, work, {
      settleMs: 1,
      onFailure: (each) => failures.push(each),
    });
    await entered.opened;
    await Promise.all([client.close(), worker.leave()]);
    expect(failures).toMatchObject([{ error: { cause: { message: "the last flush failed" } } }]);
  });

  it("interrupts a message whose enclosing leader has not waited for it", async () => {
    const { client, other } = await setUp();
    await client.queue("/q").send("1");
    const entered = gate();
    const work = async (signal) => {
      entered.open();
      await sleep(500);
      await client.put("/mail", "1", { signal });
    };
    const leading = client.runWhileLeading("/e", "a", (signal) => {
      void client.queue("/q").consume(work, { signal });
      return untilAborted(signal);
    });
    await entered.opened;
    await Promise.all([client.close(), leading]);
    expect(await other.queue("/q").count()).toMatchObject({ ready: 1, delayed: 0, taken: 0 });
  });

  it("can be called again by a listener of a signal that it aborts", async () => {
    const { client, isHeld, start } = await setUp();
    const { signal, owned, finish } = await start();
    client.sessionSignal.addEventListener("abort", () => void client.close());
    signal.addEventListener("abort", () => void client.close());
    const closing = client.close();
    finish();
    expect(await isPending(closing, 2_000)).toBe(false);
    expect(await isHeld(owned)).toBe(false);
  });

  it("does not wait for a function that has lost its lock", async () => {
    const { client, start } = await setUp();
    const { signal } = await start((client, work) => client.withLock("/l", work, { holdMaxMs: 100 }));
    await untilAborted(signal);
    expect(await isPending(client.close(), 1_000)).toBe(false);
  });

  it("ends the session before it returns to a signal handler that the function has installed", async () => {
    const { client, isHeld } = await setUp();
    const closed = gate();
    const running = client.withLock("/l", async (signal, lock) => {
      setImmediate(() => client.close().then(() => closed.open({ lock, hasEnded })));
      let hasEnded = false;
      await untilAborted(signal);
      await sleep(100);
      hasEnded = true;
    });
    const ended = codeOf(running);
    const { lock, hasEnded } = await closed.opened;
    expect([hasEnded, await isHeld(lock)]).toEqual([true, false]);
    await ended;
  });

  it("waits only for the other functions if functions call it, and keeps their locks too", async () => {
    const { client, isHeld, start } = await setUp();
    const slow = await start();
    const [told, finished] = [gate(), gate()];
    const locks = [];
    let closedCount = 0;
    const closeInside = async (_, lock) => {
      locks.push(lock);
      await told.opened;
      await client.close();
      closedCount += 1;
      await finished.opened;
    };
    const ends = ["/a", "/b"].map((key) => codeOf(client.withLock(key, closeInside)));
    await eventually(() => locks.length === 2);
    told.open();
    await sleep(1_000);
    expect(closedCount).toBe(0);
    slow.finish();
    await eventually(() => closedCount === 2);
    expect(await Promise.all(locks.map(isHeld))).toEqual([true, true]);
    finished.open();
    await Promise.all([...ends, client.close()]);
    expect(await Promise.all(locks.map(isHeld))).toEqual([false, false]);
  });
});
