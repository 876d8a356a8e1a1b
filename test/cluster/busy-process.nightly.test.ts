import type { Worker } from "node:worker_threads";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { eventually, sleep } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

const TTL_MS = 1_000;
const BUSY_MS = 2.5 * TTL_MS;
/**
 * TTL of a session renewed by a keepalive thread: long enough for the thread to be scheduled on a busy
 * machine.
 */
const KEPT_TTL_MS = 4_000;
const KEPT_BUSY_MS = 1.25 * KEPT_TTL_MS;

let cluster: LocalCluster;
beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
});
afterAll(() => cluster[Symbol.asyncDispose]());

/** Blocks the event loop. */
function compute(forMs: number): void {
  for (const untilMs = performance.now() + forMs; performance.now() < untilMs;);
}

describe("a process that blocks its event loop for longer than its session's TTL", () => {
  it("a blocked process keeps its session and lock with a keepalive thread", async () => {
    await using client = await cluster.connect({ sessionTtlMs: KEPT_TTL_MS, busyForMs: 10 * KEPT_BUSY_MS });
    const { sessionId } = client;
    const lock = await client.lock("/busy/kept");
    compute(KEPT_BUSY_MS);
    expect(lock.signal.aborted).toBe(false);
    await client.put("/busy/written", "in time", { fence: lock });
    expect(client.sessionId).toBe(sessionId);
  });

  it("the keepalive thread does not run the application's preloaded modules", async () => {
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

  it("the keepalive thread is restarted when it exits", async () => {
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

  it("aborting connect while the keepalive thread starts leaves no session", async () => {
    const stop = new AbortController();
    let asked = 0;
    const token = (): string => {
      asked += 1;
      // The first token request is for the session, and the second for the keepalive thread.
      if (asked === 2) stop.abort();
      return "any";
    };
    const connecting = cluster.connect({ busyForMs: BUSY_MS, signal: stop.signal, token });
    await expect(connecting).rejects.toMatchObject({ code: "CANCELLED" });
  });

  it("a blocked process loses its session without a keepalive thread, or past the configured limit", async () => {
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

  it("the keepalive thread keeps the session after all original members have been replaced", async () => {
    await using moving = await LocalCluster.start({ nodes: 1, defaultTimeouts: true });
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
