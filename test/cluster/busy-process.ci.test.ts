import type { Worker } from "node:worker_threads";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, sleep } from "./eventually.js";
import { LocalCluster } from "./local-cluster.js";

const TTL_MS = 1_000;
const BUSY_MS = 2.5 * TTL_MS;
/**
 * Of a session that a thread keeps: that needs processor time within it, of which a busy machine gives
 * little.
 */
const KEPT_TTL_MS = 4_000;
const KEPT_BUSY_MS = 1.25 * KEPT_TTL_MS;

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** Lets nothing else run on this thread. */
function compute(forMs: number): void {
  for (const untilMs = performance.now() + forMs; performance.now() < untilMs; );
}

describe("a process that computes for longer than its session's TTL", () => {
  it("keeps its session and its lock where it asked for a thread", async () => {
    await using client = await cluster.connect({ sessionTtlMs: KEPT_TTL_MS, busyForMs: 10 * KEPT_BUSY_MS });
    const { sessionId } = client;
    const lock = await client.lock("/busy/kept");
    compute(KEPT_BUSY_MS);
    expect(lock.signal.aborted).toBe(false);
    await client.put("/busy/written", "in time", { fence: lock });
    expect(client.sessionId).toBe(sessionId);
  });

  it("has a thread that runs none of the modules preloaded for the application", async () => {
    const before = process.env.NODE_OPTIONS;
    process.env.NODE_OPTIONS = "--import data:text/javascript,throw%20new%20Error(1)";
    try {
      await using client = await cluster.connect({ sessionTtlMs: TTL_MS, busyForMs: 10 * BUSY_MS });
      expect(client.state).toBe("connected");
    } finally {
      if (before === undefined) delete process.env.NODE_OPTIONS;
      else process.env.NODE_OPTIONS = before;
    }
  });

  it("gets another thread when that one ends", async () => {
    const threads: Worker[] = [];
    const note = (worker: Worker): unknown => threads.push(worker);
    process.on("worker", note);
    try {
      await using _client = await cluster.connect({ busyForMs: BUSY_MS });
      expect(threads).toHaveLength(1);
      await threads[0]?.terminate();
      await eventually(async () => threads.length === 2, "another thread");
    } finally {
      process.off("worker", note);
    }
  });

  it("has no session when its connect is aborted while the thread begins", async () => {
    const stop = new AbortController();
    let asked = 0;
    const token = (): string => {
      asked += 1;
      // First for the session, then for the thread.
      if (asked === 2) stop.abort();
      return "any";
    };
    const connecting = cluster.connect({ busyForMs: BUSY_MS, signal: stop.signal, token });
    await expect(connecting).rejects.toMatchObject({ code: "CANCELLED" });
  });

  it("loses them without one, or when it computes for longer than it said", async () => {
    for (const busyForMs of [undefined, 1]) {
      await using client = await cluster.connect({
        sessionTtlMs: TTL_MS,
        ...(busyForMs === undefined ? {} : { busyForMs }),
      });
      const lock = await client.lock("/busy/lost");
      compute(BUSY_MS);
      expect(lock.signal.aborted).toBe(true);
      await expect(client.put("/busy/written", "late", { fence: lock })).rejects.toThrow();
    }
  });

  it("keeps them too when all members have become others since it connected", async () => {
    await using moving = await LocalCluster.start({ nodes: 1 });
    await using client = await moving.connect({ sessionTtlMs: KEPT_TTL_MS, busyForMs: 10 * KEPT_BUSY_MS });
    const index = await moving.newNode();
    const { name } = moving.node(index);
    await client.addMember(name, moving.peerAddress(index));
    moving.launch(index);
    const isPromoted = (): Promise<boolean> =>
      client.promoteMember(name).then(
        () => true,
        () => false,
      );
    await eventually(isPromoted, "the new member to get a vote");
    await client.transferLeadership(name);
    await client.removeMember("n1");
    await moving.waitForEnd(0);
    await client.put("/busy/moved", "1", { timeoutMs: 20_000 });
    await sleep(KEPT_TTL_MS);
    const lock = await client.lock("/busy/moved/lock");
    compute(KEPT_BUSY_MS);
    expect(lock.signal.aborted).toBe(false);
    await client.put("/busy/moved", "in time", { fence: lock });
  });
});
