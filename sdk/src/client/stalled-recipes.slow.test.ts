import { afterEach, describe, expect, it, vi } from "vitest";
import { ErrorCode } from "#proto";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import type { ScriptedNode } from "../../test-support/scripted-node.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";
import { DeadlineExceeded } from "../errors/quorate-error.ts";
import { untilAborted } from "../process/abort-listeners.ts";
import { IdleWatch } from "../recipes/partitions/idle-watch.ts";

steadyClock();

const { startNode, open } = scriptedCluster();

afterEach(() => {
  vi.restoreAllMocks();
});

/** Rejects all further writes of the session. Returns a getter for the resulting process warnings. */
function useUpQuota(node: ScriptedNode): () => string[] {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  node.onOperation = ({ operation }) => {
    const writes =
      operation.case === "txn" ? operation.value.then.map((each) => each.operation) : [operation];
    const isPut = writes.some((write) => write.case === "put");
    return isPut ? { kind: "answer", code: ErrorCode.QUOTA_EXCEEDED } : { kind: "serve" };
  };
  return () =>
    warn.mock.calls
      .map(([message]) => String(message))
      .filter((message) => message.includes("until this is fixed"))
      .map((message) => message.split(":")[0] ?? "")
      .sort();
}

describe("a recipe blocked by a quota", () => {
  it("warns when a quota keeps a recipe from restarting on a new session, and recovers later", async () => {
    const node = await startNode();
    const client = await open(node);
    const stop = new AbortController();
    const { signal } = stop;
    const begun = new Set<string>();
    const work = (name: string) => (told: AbortSignal) => {
      begun.add(name);
      return untilAborted(told);
    };
    await client.queue("/queue").send("1");
    await client.register("/service", "a:80", { id: "a" });
    const calls = [
      client.runWhileLeading("/leader", "a", work("leader"), { signal }),
      client.runWhileLocked("/lock", work("lock"), { signal }),
      client.everyCron("/cron", "* * * * * *", work("cron"), { signal }),
      client.queue("/queue").consume(work("queue"), { signal, concurrency: 3 }),
    ];
    await eventually(() => begun.size === calls.length);
    const warned = useUpQuota(node);
    begun.clear();
    await node.store.endLease(client.sessionId);
    node.breakSessions();
    await eventually(() => warned().length >= 5);
    node.onOperation = () => ({ kind: "serve" });
    await eventually(() => begun.size === calls.length);
    stop.abort();
    await Promise.all(calls);
    expect(warned()).toEqual([
      "everyCron /cron",
      "queue.consume /queue",
      "register /service/a",
      "runWhileLeading /leader",
      "runWhileLocked /lock",
    ]);
  });

  it("warns when a quota keeps a job's run from being recorded", async () => {
    const node = await startNode();
    const client = await open(node);
    const stop = new AbortController();
    const job = client.everyCron(
      "/cron",
      "* * * * * *",
      () => client.put("/ran", "").catch(() => undefined),
      {
        signal: stop.signal,
      },
    );
    await client.until("/ran", (entry) => entry !== undefined);
    const warned = useUpQuota(node);
    await eventually(() => warned().includes("everyCron /cron"));
    stop.abort();
    await job;
  });

  it.each([
    ["assigned", "partitions /work/workers"],
    ["taken", "partitions /work"],
  ])(
    "warns when partitions cannot be %s, and reports that as the worker's idle reason",
    async (step, who) => {
      const node = await startNode();
      const client = await open(node);
      const look = vi.spyOn(IdleWatch.prototype, "update");
      const worker = await client.partitions("/work", 3, untilAborted, {
        settleMs: step === "taken" ? 1 : 500,
      });
      if (step === "taken") await eventually(() => worker.owned.length === 3);
      const warned = useUpQuota(node);
      for (const { path } of worker.owned) await client.delete(path);
      await eventually(() => warned().length > 0);
      expect(warned()).toEqual([who]);
      expect(look.mock.lastCall?.[1]()).toMatchObject({ code: "QUOTA_EXCEEDED" });
    },
  );
});

describe("a recipe that begins in an outage", () => {
  it("a recipe that times out during an outage reports the underlying error", async () => {
    const node = await startNode();
    const client = await open(node);
    node.onOperation = () => ({ kind: "answer", code: ErrorCode.NO_QUORUM });
    const soon = { timeoutMs: 1_000 };
    const ends = [
      client.register("/service", "a:80", soon),
      client.partitions("/work", 1, untilAborted, soon),
    ];
    for (const error of await Promise.all(ends.map((end) => end.catch((thrown: unknown) => thrown)))) {
      expect(error).toBeInstanceOf(DeadlineExceeded);
      expect(error).toMatchObject({ message: expect.stringContaining("; last: ") });
    }
  });

  it("a recipe reports the underlying error even if its watch ends between connection attempts", async () => {
    const node = await startNode();
    const client = await open(node, { session: false });
    node.stop();
    const unavailable = { code: "UNAVAILABLE" };
    const lasting = client.watch("/a", { unservedTimeoutMs: Number.POSITIVE_INFINITY });
    await expect(client.watch("/a", { unservedTimeoutMs: 1_500 }).next()).rejects.toMatchObject(unavailable);
    await expect(client.cache("/a", { unservedTimeoutMs: 1 })).rejects.toMatchObject(unavailable);
    await lasting.return();
  });
});

it.for([
  ["history", (client, options) => client.history("/a", options)],
  ["leases", (client, options) => client.leases(options)],
])("leaving %s during an outage ends its pending read", async ([, iterate]) => {
  const node = await startNode();
  const client = await open(node, { session: false });
  node.stop();
  const items = iterate(client, { timeoutMs: 3_600_000 });
  const pending = items.next();
  await items.return();
  expect((await pending).done).toBe(true);
});
