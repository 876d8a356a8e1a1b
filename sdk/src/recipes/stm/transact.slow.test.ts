import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { ErrorCode } from "#proto";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../../test-support/scripted-node.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { bounds } from "../../bounds.ts";
import { connect } from "../../client/connect.ts";
import type { Quorate } from "../../client/quorate.ts";
import type { Transaction } from "./transaction.ts";
import { TransactionQueues } from "./transaction-queues.ts";

steadyClock();

const { startNode } = scriptedCluster();

let node: ScriptedNode;
let client: Quorate;
let other: Quorate;

beforeEach(async () => {
  node = await startNode();
  client = await connect(node.endpoint);
  other = await connect(node.endpoint);
});

afterEach(async () => {
  await Promise.all([client.close(), other.close()]);
});

/** Increments a counter and returns the new value. */
const increment =
  (path: string) =>
  async (tx: Transaction): Promise<number> => {
    const next = Number((await tx.get(path))?.text() ?? 0) + 1;
    tx.put(path, String(next));
    return next;
  };

const transactions = (): number => node.operations.filter(({ operation }) => operation.case === "txn").length;

describe("transact", () => {
  it("transact() commits all writes at one revision", async () => {
    await client.put("/from", "5");
    const moved = await client.transact(async (tx) => {
      const from = await tx.get("/from");
      tx.put("/to", from?.text() ?? "");
      tx.delete("/from");
      return from?.text();
    });
    expect(moved).toBe("5");
    expect(await client.get("/from")).toBeUndefined();
    expect(await client.get("/to")).toMatchObject({ modRevision: 2 });
  });

  it("concurrent increments lose no updates", async () => {
    const counted = await Promise.all(
      Array.from({ length: 40 }, (_, n) => (n % 2 === 0 ? client : other).transact(increment("/n"))),
    );
    expect(counted.sort((a, b) => a - b)).toEqual(Array.from({ length: 40 }, (_, n) => n + 1));
    expect((await client.get("/n"))?.text()).toBe("40");
  });

  it("serializes one client's conflicting transactions, so that the cost per transaction stays constant", async () => {
    const counted = await Promise.all(Array.from({ length: 50 }, () => client.transact(increment("/n"))));
    expect(new Set(counted).size).toBe(50);
    // All make one concurrent attempt, and then run one at a time.
    expect(transactions()).toBeLessThanOrEqual(100);
  });

  it("does not queue an inner transaction behind the transaction that waits for it", async () => {
    const join = vi.spyOn(TransactionQueues.prototype, "join");
    onTestFinished(() => join.mockRestore());
    let runs = 0;
    await client.transact(async (tx) => {
      await increment("/count")(tx);
      runs += 1;
      // After this conflict, the outer transaction is first in the key's queue.
      if (runs === 1) await other.put("/count", "5");
      else
        await client.transact(async (inner) => inner.put("/seen", (await inner.get("/count"))?.text() ?? ""));
    });
    expect(join).toHaveBeenCalledTimes(1);
    expect((await client.get("/seen"))?.text()).toBe("5");
    expect((await client.get("/count"))?.text()).toBe("6");
  });

  it("every transaction succeeds when many clients contend for one key", async () => {
    const clients = await Promise.all(Array.from({ length: 10 }, () => connect(node.endpoint)));
    const counting = Array.from({ length: 200 }, (_, n) => clients[n % 10]?.transact(increment("/n")));
    expect(new Set(await Promise.all(counting)).size).toBe(200);
    await Promise.all(clients.map((each) => each.close()));
  });

  it("a queued transaction reuses its predecessor's snapshot instead of reading", async () => {
    const gets = (): number => node.operations.filter(({ operation }) => operation.case === "get").length;
    await Promise.all(Array.from({ length: 50 }, () => client.transact(increment("/n"))));
    // All read once at first. After a conflict, each uses its predecessor's snapshot.
    expect(gets()).toBeLessThan(60);
    expect((await client.get("/n"))?.text()).toBe("50");
  });

  it("transact() retries after a conflict, with the new state from the failed commit's response", async () => {
    await client.put("/n", "1");
    const seen: unknown[] = [];
    await client.transact(async (tx) => {
      const value = (await tx.get("/n"))?.text();
      seen.push(value);
      if (seen.length === 1) await other.put("/n", "7");
      tx.put("/n", `${value}!`);
    });
    expect(seen).toEqual(["1", "7"]);
    expect((await client.get("/n"))?.text()).toBe("7!");
    const gets = node.operations.filter(({ operation }) => operation.case === "get");
    expect(gets).toHaveLength(2);
  });

  it.each([
    { keys: ["/n"], expected: [1, 1, 2] },
    { keys: ["/n", "/m"], expected: [2, 2, 2] },
  ])(
    "after a long pause, transact() reads again only if that takes one request: $keys",
    async ({ keys, expected }) => {
      await client.put("/m", "1");
      using _longest = vi.spyOn(Math, "random").mockReturnValue(0.99);
      const reads: number[] = [];
      await client.transact(async (tx) => {
        for (const key of keys) await tx.get(key);
        reads.push(node.operations.filter(({ operation }) => operation.case === "get").length);
        if (reads.length <= 2) await other.put("/n", "x");
        tx.put("/n", "y");
      });
      expect(reads).toEqual(expected);
    },
  );

  it("detects a conflict when a key that was read as missing is created", async () => {
    const found = await client.transact(async (tx) => {
      const entry = await tx.get("/new");
      if (entry === undefined) await other.put("/new", "theirs");
      tx.put("/copy", entry?.text() ?? "mine");
      return entry?.text();
    });
    expect(found).toBe("theirs");
  });

  it("a transaction reads a consistent snapshot despite concurrent changes", async () => {
    await client.txn({ then: [] });
    await client.put("/a", "1");
    await client.put("/b", "1");
    const seen = await client.transact(async (tx) => {
      const a = await tx.get("/a");
      await other.put("/b", "2");
      await other.put("/a", "2");
      return [a?.text(), (await tx.get("/b"))?.text()];
    });
    expect(seen).toEqual(["1", "1"]);
    expect(transactions()).toBe(1);
  });

  it("a transaction restarts when its read revision is compacted", async () => {
    await client.put("/a", "1");
    await client.put("/b", "1");
    let tries = 0;
    const b = await client.transact(async (tx) => {
      tries += 1;
      await tx.get("/a");
      if (tries === 1) {
        await other.put("/b", "2");
        await node.store.compact();
      }
      return (await tx.get("/b"))?.text();
    });
    expect([tries, b]).toEqual([2, "2"]);
  });

  it("a transaction reads its own writes, and fetches each key only once", async () => {
    await client.put("/a", "1");
    const seen = await client.transact(async (tx) => {
      const before = await Promise.all([tx.get("/a"), tx.get("/a")]);
      tx.put("/a", "2");
      const between = await tx.get("/a");
      tx.delete("/a");
      return [...before.map((each) => each?.text()), between?.text(), await tx.get("/a")];
    });
    expect(seen).toEqual(["1", "1", "2", undefined]);
    expect(await client.get("/a")).toBeUndefined();
  });

  it("a transaction writes nothing when its function throws", async () => {
    const reason = new Error("no");
    const failing = client.transact((tx) => {
      tx.put("/a", "1");
      throw reason;
    });
    await expect(failing).rejects.toBe(reason);
    expect(transactions()).toBe(0);
  });

  it("transact() does not retry after an unknown outcome", async () => {
    let tries = 0;
    node.onOperation = ({ operation }) =>
      operation.case === "txn" ? { kind: "apply-silently" } : { kind: "serve" };
    const unknown = client.transact(
      (tx) => {
        tries += 1;
        return increment("/n")(tx);
      },
      { timeoutMs: 200 },
    );
    await expect(unknown).rejects.toMatchObject({ code: "OUTCOME_UNKNOWN" });
    expect(tries).toBe(1);
    expect(node.store.entries.get("/n")?.text).toBe("1");
  });

  it("transact() fails with an explanation after too many conflicts", async () => {
    const loser = async (tx: Transaction): Promise<void> => {
      await tx.get("/n");
      await other.put("/n", "x");
      tx.put("/n", "y");
    };
    const slow = async (tx: Transaction): Promise<void> => {
      await loser(tx);
      await new Promise((resolve) => setTimeout(resolve, 400));
    };
    await expect(client.transact(slow, { timeoutMs: 300 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
    });
    const { random } = Math;
    Math.random = () => 0;
    try {
      await expect(client.transact(loser, { timeoutMs: 60_000 })).rejects.toMatchObject({
        code: "COMPARE_FAILED",
        message: expect.stringContaining(`${bounds.transactTriesMax} times`),
      });
    } finally {
      Math.random = random;
    }
    const reason = new Error("enough");
    await expect(client.transact(loser, { signal: AbortSignal.abort(reason) })).rejects.toMatchObject({
      code: "CANCELLED",
      cause: reason,
    });
  });

  it("transact() fails with a read's error even if the function catches it", async () => {
    node.onOperation = ({ operation }) =>
      operation.case === "get" ? { kind: "answer", code: ErrorCode.INVALID_ARGUMENT } : { kind: "serve" };
    const careless = client.transact(async (tx) => {
      await tx.get("/a").catch(() => undefined);
      tx.put("/b", "1");
    });
    await expect(careless).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
    expect(transactions()).toBe(0);
  });

  it("transact() fails with the read error when the function awaits only the first of several reads", async () => {
    const failures: unknown[] = [];
    const note = (reason: unknown): void => {
      failures.push(reason);
    };
    const others = process.listeners("unhandledRejection");
    process.removeAllListeners("unhandledRejection");
    process.on("unhandledRejection", note);
    node.onOperation = () => ({ kind: "answer", code: ErrorCode.PERMISSION_DENIED });
    const sum = client.transact(async (tx) => {
      const [a, b] = [tx.get("/a"), tx.get("/b")];
      return Number((await a)?.text()) + Number((await b)?.text());
    });
    await expect(sum).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
    await new Promise((resolve) => setImmediate(resolve));
    process.removeAllListeners("unhandledRejection");
    for (const each of others) process.on("unhandledRejection", each);
    expect(failures).toEqual([]);
  });

  it("transact() ends on timeout, abort or client close, even if its function hangs", async () => {
    const stuck = (): Promise<never> => new Promise(() => undefined);
    await expect(client.transact(stuck, { timeoutMs: 30 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
      message: "transact: the function did not finish within 30 ms",
    });
    const giveUp = new AbortController();
    const aborted = client.transact(stuck, { signal: giveUp.signal });
    giveUp.abort(new Error("enough"));
    await expect(aborted).rejects.toMatchObject({ code: "CANCELLED", cause: giveUp.signal.reason });
    const closed = expect(client.transact(stuck)).rejects.toMatchObject({ code: "CLOSED" });
    await client.close();
    await closed;
  });

  it("a transaction writes nothing if its function returns after the timeout", async () => {
    const late = async (tx: Transaction): Promise<void> => {
      tx.put("/late", "1");
      await new Promise((resolve) => setTimeout(resolve, 60));
    };
    await expect(client.transact(late, { timeoutMs: 20 })).rejects.toMatchObject({
      code: "DEADLINE_EXCEEDED",
    });
    await new Promise((resolve) => setTimeout(resolve, 80));
    expect(transactions()).toBe(0);
  });

  it("a transaction rejects operations after its function has returned", async () => {
    const tx = await client.transact((each) => ({ each }));
    expect(() => tx.each.put("/a", "1")).toThrow(expect.objectContaining({ code: "CLOSED" }));
    await expect(tx.each.get("/a")).rejects.toMatchObject({ code: "CLOSED" });
  });

  it("a transaction commits only while its fence is valid", async () => {
    const lock = await client.lock("/lock");
    await client.transact(increment("/n"), { fence: lock });
    await lock.release();
    await expect(client.transact(increment("/n"), { fence: lock })).rejects.toMatchObject({ code: "FENCED" });
    expect((await client.get("/n"))?.text()).toBe("1");
  });
});
