import { describe, expect, it } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { connect } from "../../client/connect.ts";
import type { Quorate } from "../../client/quorate.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

async function cluster(count: number): Promise<{ node: ScriptedNode; clients: Quorate[] }> {
  const node = await startNode();
  return { node, clients: await Promise.all(Array.from({ length: count }, () => open(node))) };
}

/** The opened client at this index. */
function at(opened: readonly Quorate[], index: number): Quorate {
  const client = opened[index];
  if (client === undefined) throw new Error(`no client ${index}`);
  return client;
}

const below = (node: ScriptedNode, prefix: string): string[] =>
  [...node.store.entries.keys()].filter((path) => path.startsWith(`${prefix}/`)).sort();

describe("tryLock", () => {
  it("tryLock acquires a free lock, and writes nothing if the lock is held", async () => {
    const { node, clients } = await cluster(2);
    const lock = await at(clients, 0).tryLock("/l");
    expect(lock?.token).toBeGreaterThan(0);
    const { revision } = node.store;
    expect(await at(clients, 1).tryLock("/l")).toBeUndefined();
    // A failed tryLock never enters the queue.
    expect(node.store.revision).toBe(revision);
    await lock?.release();
    expect(await at(clients, 1).tryLock("/l")).toBeDefined();
  });
});

describe("a read-write lock", () => {
  it("a read-write lock is shared by readers, exclusive for a writer, and granted in order", async () => {
    const { node, clients } = await cluster(5);
    const first = await at(clients, 0).readLock("/rw");
    const second = await at(clients, 1).readLock("/rw");
    const order: string[] = [];
    const writes = at(clients, 2)
      .writeLock("/rw")
      .then((lock) => {
        order.push("writer");
        return lock;
      });
    await eventually(() => below(node, "/rw/write").length === 1);
    const reads = at(clients, 3)
      .readLock("/rw")
      .then((lock) => {
        order.push("late reader");
        return lock;
      });
    const lateWrites = at(clients, 4).writeLock("/rw");
    await eventually(() => below(node, "/rw/write").length === 2 && below(node, "/rw/read").length === 3);
    // The writer waits for both readers, regardless of the order in which they release.
    await first.release();
    expect(await Promise.race([writes, second.signal.aborted])).toBe(false);
    expect(order).toEqual([]);
    await second.release();
    const writer = await writes;
    expect(order).toEqual(["writer"]);
    await writer.release();
    const reader = await reads;
    expect(reader.token).toBeGreaterThan(writer.token);
    await reader.release();
    await (await lateWrites).release();
    await eventually(() => below(node, "/rw").length === 0);
  });

  it("reports that a reader that requests the write lock is waiting for itself", async () => {
    const { clients } = await cluster(1);
    await using _reading = await at(clients, 0).readLock("/rw");
    await expect(at(clients, 0).writeLock("/rw", { timeoutMs: 50 })).rejects.toThrow(
      /another call of this client/,
    );
  });

  it("writes fenced by a read or write lock succeed only until it is released", async () => {
    const { clients } = await cluster(2);
    const [mine, other] = [at(clients, 0), at(clients, 1)];
    const [first, second] = [await mine.readLock("/rw"), await other.readLock("/rw")];
    await mine.put("/seen/1", "x", { fence: first });
    await other.put("/seen/2", "x", { fence: second });
    expect(JSON.parse(JSON.stringify(second))).toMatchObject({ key: "/rw/read", shared: true, held: true });
    await Promise.all([first.release(), second.release()]);
    await expect(other.put("/seen/2", "y", { fence: second })).rejects.toMatchObject({ code: "FENCED" });
    const writer = await mine.writeLock("/rw");
    await mine.put("/written", "x", { fence: writer });
    await writer.release();
    await expect(mine.put("/written", "y", { fence: writer })).rejects.toMatchObject({ code: "FENCED" });
  });
});

describe("a semaphore", () => {
  it("a semaphore never exceeds its permits, and serves waiters in order", async () => {
    const { node, clients } = await cluster(6);
    const held = [await at(clients, 0).semaphore("/s", 2), await at(clients, 1).semaphore("/s", 2)];
    await eventually(() => below(node, "/s/turn").length === 0);
    const served: number[] = [];
    let most = 0;
    const waiting: Promise<void>[] = [];
    for (const index of [2, 3, 4, 5]) {
      const acquisition = at(clients, index)
        .semaphore("/s", 2)
        .then(async (permit) => {
          served.push(index);
          most = Math.max(most, below(node, "/s/held").length);
          await permit.release();
        });
      waiting.push(acquisition);
      await eventually(() => below(node, "/s/turn").length === index - 1);
    }
    expect(served).toEqual([]);
    await held[1]?.release();
    await Promise.all(waiting);
    expect(served).toEqual([2, 3, 4, 5]);
    expect(most).toBe(2);
    await held[0]?.release();
    await eventually(() => below(node, "/s").length === 0);
  });

  it("grants free permits together, however slow an earlier waiter is", async () => {
    const { node, clients } = await cluster(2);
    await at(clients, 0).put("/s/turn", "paused", { sequential: true, lease: "session" });
    const permits = Array.from({ length: 40 }, () =>
      at(clients, 1)
        .semaphore("/s", 40)
        .catch(() => undefined),
    );
    await Promise.all(permits.slice(0, -1));
    // The last permit is reserved for the earlier waiter.
    expect([below(node, "/s/held").length, below(node, "/s/turn").length]).toEqual([39, 2]);
    await at(clients, 0).close();
    expect(await permits.at(-1)).toBeDefined();
  });

  it("keeps all permits in use under a long queue, with a bounded cost for each", async () => {
    const { node, clients } = await cluster(1);
    const [permits, tasks] = [5, 100];
    const gates: (() => void)[] = [];
    const done = Array.from({ length: tasks }, async () => {
      await using _permit = await at(clients, 0).semaphore("/s", permits);
      await new Promise<void>((resolve) => gates.push(resolve));
    });
    for (let round = 0; round < tasks / permits; round += 1) {
      await eventually(() => gates.length >= permits);
      expect(below(node, "/s/held")).toHaveLength(permits);
      for (const finish of gates.splice(0)) finish();
    }
    await Promise.all(done);
    expect(node.operations.length / tasks).toBeLessThan(15);
  });

  it("trySemaphore takes only free permits, and writes nothing if there is none", async () => {
    const { node, clients } = await cluster(1);
    const tries = await Promise.all(Array.from({ length: 10 }, () => at(clients, 0).trySemaphore("/s", 3)));
    expect(tries.filter((permit) => permit !== undefined)).toHaveLength(3);
    await eventually(() => below(node, "/s/turn").length === 0);
    const { revision } = node.store;
    expect(await at(clients, 0).trySemaphore("/s", 3)).toBeUndefined();
    expect(node.store.revision).toBe(revision);
    await tries[0]?.release();
    expect(await at(clients, 0).trySemaphore("/s", 3)).toBeDefined();
  });

  it("takes no permit if the queue entry is deleted while the put is in flight", async () => {
    const { node, clients } = await cluster(1);
    // Only a semaphore that is full is entered through its queue.
    const [other, leaving] = [
      await at(clients, 0).semaphore("/s", 2),
      await at(clients, 0).semaphore("/s", 2),
    ];
    node.watches.withholdsEvents = true;
    node.onOperation = ({ operation }) => {
      const [first] = operation.case === "txn" ? operation.value.then : [];
      const takes = first?.operation.case === "put" && first.operation.value.path === "/s/held";
      // Delete the queue entry while the put is in flight.
      if (takes) for (const path of below(node, "/s/turn")) void node.store.delete(path);
      return { kind: "serve" };
    };
    const waiting = at(clients, 0).semaphore("/s", 2, { onWait: () => void leaving.release() });
    await expect(waiting).rejects.toMatchObject({ code: "FENCED" });
    expect(below(node, "/s/held")).toEqual([other.path]);
  });

  it("a cancelled semaphore waiter leaves the queue, and the next one proceeds", async () => {
    const { node, clients } = await cluster(3);
    const permit = await at(clients, 0).semaphore("/s", 1);
    await expect(at(clients, 1).semaphore("/s", 1, { timeoutMs: 50 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
      message: expect.stringContaining("/s"),
    });
    await eventually(() => below(node, "/s/turn").length === 0);
    const next = at(clients, 2).semaphore("/s", 1);
    await eventually(() => below(node, "/s/turn").length === 1);
    await permit.release();
    const taken = await next;
    expect(taken.signal.aborted).toBe(false);
    await at(clients, 2).put("/work", "x", { fence: taken });
  });

  it("a semaphore waiter keeps waiting after its session lapses and recovers", async () => {
    const { node, clients } = await cluster(1);
    const permit = await at(clients, 0).semaphore("/s", 1);
    await eventually(() => below(node, "/s/turn").length === 0);
    const waiting = await connect(node.endpoint, { sessionTtlMs: 1_000 });
    clients.push(waiting);
    const next = waiting.semaphore("/s", 1);
    await eventually(() => below(node, "/s/turn").length === 1);
    node.onOperation = (operation) =>
      operation.operation.case === "keepAlive" ? { kind: "ignore" } : { kind: "serve" };
    let welcome = (): void => undefined;
    node.welcomeAfter = new Promise((resolve) => {
      welcome = resolve;
    });
    await eventually(() => waiting.sessionSignal.aborted);
    node.onOperation = () => ({ kind: "serve" });
    welcome();
    await permit.release();
    const taken = await next;
    expect(below(node, "/s/held")).toEqual([taken.path]);
    expect(taken.signal.aborted).toBe(false);
  });

  it("takes no permit after another client deletes its queue entry", async () => {
    const { node, clients } = await cluster(2);
    const permit = await at(clients, 0).semaphore("/s", 1);
    await eventually(() => below(node, "/s/turn").length === 0);
    const refused = expect(at(clients, 1).semaphore("/s", 1)).rejects.toMatchObject({ code: "FENCED" });
    await eventually(() => below(node, "/s/turn").length === 1);
    await at(clients, 0).delete(below(node, "/s/turn")[0] ?? "");
    await refused;
    expect(below(node, "/s/held")).toEqual([permit.path]);
  });
});

describe("requestRelease", () => {
  it("a release request reaches all holders of a key and none of its waiters", async () => {
    const { clients } = await cluster(5);
    const asking = at(clients, 4);
    expect(await asking.requestRelease("/s")).toBe(false);
    const permits = await Promise.all([0, 1].map((index) => at(clients, index).semaphore("/s", 2)));
    const readers = await Promise.all([0, 1].map((index) => at(clients, index).readLock("/rw")));
    const writes = at(clients, 2).writeLock("/rw");
    const last = at(clients, 3).readLock("/rw");
    expect([await asking.requestRelease("/s"), await asking.requestRelease("/rw")]).toEqual([true, true]);
    await eventually(() =>
      [...permits, ...readers].every(({ releaseRequested }) => releaseRequested.aborted),
    );
    for (const reader of readers) await reader.release();
    const writer = await writes;
    expect(writer.releaseRequested.aborted).toBe(false);
    await asking.requestRelease("/rw");
    await eventually(() => writer.releaseRequested.aborted);
    await writer.release();
    expect((await last).releaseRequested.aborted).toBe(false);
  });
});
