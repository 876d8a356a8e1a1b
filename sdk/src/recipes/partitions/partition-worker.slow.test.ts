import { describe, expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../../test/eventually.ts";
import { expectWarnings } from "../../../../test/warnings.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import type { Quorate } from "../../client/quorate.ts";
import { Unavailable } from "../../errors/quorate-error.ts";
import type { RunFailure } from "../ownership/options.ts";
import type { PartitionsOptions } from "./options.ts";
import type { Partition } from "./partition.ts";
import type { PartitionWorker } from "./partition-worker.ts";

steadyClock();

const root = "/work/orders";
const { startNode, open } = scriptedCluster();

const untilTold = (signal: AbortSignal): Promise<void> => eventually(() => signal.aborted);

/** Joins, and works on each partition until it is told to stop. */
function join(client: Quorate, id: string, options: PartitionsOptions = {}): Promise<PartitionWorker> {
  return client.partitions(root, 4, untilTold, { id, settleMs: 20, ...options });
}

const ids = (worker: PartitionWorker): number[] => worker.owned.map(({ id }) => id);

/** Asserts that a value is defined. */
function there<T>(value: T | undefined): T {
  if (value === undefined) throw new Error("there is none");
  return value;
}

describe("workers of a group", () => {
  it("workers share the partitions, each with a valid fencing token", async () => {
    const node = await startNode();
    const [one, two] = [await open(node), await open(node)];
    const a = await join(one, "a");
    await eventually(() => a.owned.length === 4);
    const b = await join(two, "b");
    await eventually(() => a.owned.length === 2 && b.owned.length === 2);
    expect([ids(a), ids(b)]).toEqual([
      [0, 1],
      [2, 3],
    ]);
    expect(b.epoch).toBe(a.epoch);
    const mine = there(a.owned[0]);
    await one.put("/done", "1", { fence: mine });
    await a.leave();
    await eventually(() => b.owned.length === 4);
    await expect(one.put("/done", "2", { fence: mine })).rejects.toMatchObject({ code: "FENCED" });
    expect([a.signal.aborted, b.signal.aborted]).toEqual([true, false]);
  });

  it("a worker survives a transient error in a partition's work", async () => {
    const client = await open(await startNode());
    const failures: string[] = [];
    const work = async (signal: AbortSignal, partition: Partition): Promise<void> => {
      if (partition.id === 1 && failures.length === 0) throw new Unavailable("no node can be reached");
      await untilTold(signal);
    };
    const onFailure = ({ error, key }: RunFailure): unknown => failures.push(`${key}: ${error.code}`);
    const worker = await client.partitions(root, 2, work, { settleMs: 20, onFailure });
    await eventually(() => failures.length === 1 && worker.owned.length === 2);
    expect(failures).toEqual([`${root}/partitions/1: UNAVAILABLE`]);
    await worker.leave();
  });

  it("a worker's own work can call leave(), and finishes before the handover", async () => {
    const client = await open(await startNode());
    let worker: PartitionWorker | undefined;
    const order: string[] = [];
    const work = async (signal: AbortSignal): Promise<void> => {
      await eventually(() => worker !== undefined);
      await worker?.leave();
      order.push("told");
      await untilTold(signal);
      order.push("ended");
    };
    worker = await client.partitions(root, 1, work, { settleMs: 20, drainMs: 60_000 });
    await eventually(() => order.length === 2);
    await worker.leave();
    expect([order, worker.signal.aborted]).toEqual([["told", "ended"], true]);
  });

  it("a worker stays in the group while a quota is exceeded, and acquires its partitions later", async () => {
    const node = await startNode();
    const worker = await join(await open(node), "a");
    let refusals = 0;
    node.onOperation = ({ operation }) => {
      if (operation.case !== "put" || ++refusals > 8) return { kind: "serve" };
      return { kind: "answer", code: ErrorCode.QUOTA_EXCEEDED };
    };
    await eventually(() => worker.owned.length === 4);
    expect(refusals).toBeGreaterThan(8);
    expect(worker.signal.aborted).toBe(false);
  });

  it("a worker does not join if its signal is already aborted", async () => {
    const node = await startNode();
    const client = await open(node);
    await expect(join(client, "a", { signal: AbortSignal.abort() })).rejects.toMatchObject({
      code: "CANCELLED",
    });
    await client.put("/after", "1");
    expect(node.store.revision).toBe(1);
  });

  it("a worker ends when its client rejoins with the same ID, even during the join", async () => {
    const node = await startNode();
    const client = await open(node);
    let answer = (): void => undefined;
    node.answersAfter = new Promise((resolve) => {
      answer = resolve;
    });
    const first = join(client, "a");
    await eventually(() => node.store.entries.size === 1);
    const next = join(client, "a");
    answer();
    expect((await first).signal.aborted).toBe(true);
    const worker = await next;
    await eventually(() => worker.owned.length === 4);
  });

  it("a worker starts on a partition only after the previous owner has finished", async () => {
    const node = await startNode();
    const order: string[] = [];
    let finish = (): void => undefined;
    const finished = new Promise<void>((resolve) => {
      finish = resolve;
    });
    const work = async (signal: AbortSignal, { id }: Partition): Promise<void> => {
      await untilTold(signal);
      order.push(`told ${id}`);
      await finished;
      order.push(`finished ${id}`);
    };
    const a = await (await open(node)).partitions(root, 1, work, { id: "b", settleMs: 20 });
    await eventually(() => a.owned.length === 1);
    const next = async (signal: AbortSignal, { id }: Partition): Promise<void> => {
      order.push(`begun ${id}`);
      await untilTold(signal);
    };
    const b = await (await open(node)).partitions(root, 1, next, { id: "a", settleMs: 20 });
    const left = a.leave();
    await eventually(() => order.length === 1 && b.epoch > 0);
    await new Promise((resolve) => setTimeout(resolve, 50));
    finish();
    await left;
    await eventually(() => order.length === 3);
    expect(order).toEqual(["told 0", "finished 0", "begun 0"]);
  });

  it("a partition whose work does not stop is reassigned, and its old writes are fenced", async () => {
    const node = await startNode();
    const client = await open(node);
    let stuck: Partition | undefined;
    const hang = (_signal: AbortSignal, partition: Partition): Promise<void> => {
      stuck = partition;
      return new Promise(() => undefined);
    };
    const failures = [];
    const onFailure = (failure) => failures.push(failure);
    const a = await client.partitions(root, 1, hang, { id: "a", settleMs: 20, drainMs: 50, onFailure });
    await eventually(() => a.owned.length === 1);
    const b = await (await open(node)).partitions(root, 1, untilTold, { id: "b", settleMs: 20 });
    await a.leave();
    await eventually(() => b.owned.length === 1);
    expect(stuck?.signal.aborted).toBe(true);
    expect(failures).toMatchObject([{ error: { code: "FENCED" } }]);
    await expect(client.put("/late", "1", { fence: there(stuck) })).rejects.toMatchObject({ code: "FENCED" });
  });

  it("a worker waits for its work only as long as its closing client does", async () => {
    expectWarnings("QUORATE_WORK_OUTLASTS_CLOSE");
    const client = await open(await startNode());
    const hang = (): Promise<void> => new Promise(() => undefined);
    const worker = await client.partitions(root, 1, hang, { settleMs: 20, drainMs: 600_000 });
    await eventually(() => worker.owned.length === 1);
    await client.close();
    await worker.leave();
  });

  it("a worker does not wait for a handover once its client is closed", async () => {
    const node = await startNode();
    const client = await open(node);
    const a = await join(client, "a", { drainMs: 600_000 });
    const b = await join(await open(node), "b");
    await eventually(() => a.owned.length === 2 && b.owned.length === 2);
    const left = a.leave();
    await client.close();
    await left;
  });

  it("rebalances once when several workers join or leave together", async () => {
    const node = await startNode();
    const client = await open(node);
    const a = await join(client, "a", { settleMs: 1_500 });
    await eventually(() => a.owned.length === 4);
    const before = a.epoch;
    const epochs = new Set<number>();
    // Connect all clients first, since connecting may take longer than the settle time.
    const ready = await Promise.all(["b", "c", "d"].map(async (id) => ({ id, by: await open(node) })));
    const others = await Promise.all(ready.map(({ id, by }) => join(by, id, { settleMs: 1_500 })));
    await eventually(() => {
      epochs.add(a.epoch);
      return [a, ...others].every(({ owned }) => owned.length === 1);
    });
    expect([...epochs].filter((epoch) => epoch !== before)).toHaveLength(1);
  });

  it("the group adopts the partition count of the newest workers", async () => {
    const node = await startNode();
    const a = await join(await open(node), "a");
    await eventually(() => a.owned.length === 4);
    const b = await (await open(node)).partitions(root, 6, untilTold, { id: "b", settleMs: 20 });
    await eventually(() => a.owned.length === 3 && b.owned.length === 3);
    expect(ids(a)).toEqual([0, 1, 2]);
  });

  it("workers take over from one whose session expired, which then rejoins automatically", async () => {
    expectWarnings("QUORATE_SESSION_EXPIRED");
    const node = await startNode();
    const client = await open(node);
    const a = await join(client, "a");
    const b = await join(await open(node), "b");
    await eventually(() => a.owned.length === 2 && b.owned.length === 2);
    const [lost] = a.owned;
    await node.store.endLease(client.sessionId);
    node.breakSessions();
    await eventually(() => lost?.signal.aborted === true);
    await eventually(() => a.owned.length === 2 && b.owned.length === 2);
    expect(a.owned[0]?.token).toBeGreaterThan(lost?.token ?? 0);
  });

  it("a worker runs failed work again, reports each failure, and leaves no keys behind", async () => {
    const node = await startNode();
    const client = await open(node);
    const fail = (): never => {
      throw new Error("no database");
    };
    const failures = [];
    const a = await client.partitions(root, 1, fail, {
      settleMs: 20,
      onFailure: (each) => failures.push(each),
    });
    await eventually(() => failures.length >= 3);
    expect(failures.slice(0, 3)).toMatchObject(
      [1, 2, 3].map((attempt) => ({
        attempt,
        error: { code: "JOB_FAILED", cause: { message: "no database" } },
      })),
    );
    expect(a.signal.aborted).toBe(false);
    await a.leave();
    expect([...node.store.entries.keys()]).toEqual([`${root}/workers`]);
    const b = await join(client, "b");
    await client.close();
    await b.leave();
    expect(b.signal.reason).toMatchObject({ code: "CLOSED" });
  });
});
