import { setTimeout as sleep } from "node:timers/promises";
import { isNativeError } from "node:util/types";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";
import { connect, Fenced, NoQuorum, type Quorate } from "#sdk";
import { startCluster, type TestCluster } from "#testing";
import { eventually } from "../eventually.ts";
import { semaphoreBurst } from "./semaphore-burst.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await startCluster();
});
afterAll(() => cluster.close());

describe("the outcome of a call that runs the caller's work", () => {
  const calls: Record<string, (client: Quorate, work: () => unknown) => Promise<unknown>> = {
    withLock: (client, work) => client.withLock("/a", work),
    runWhileLocked: (client, work) => client.runWhileLocked("/b", work),
    runWhileLeading: (client, work) => client.runWhileLeading("/c", "me", work),
    everyCron: (client, work) => client.everyCron("/d", "* * * * * *", work),
    consume: (client, work) =>
      client
        .queue("/e")
        .send("1")
        .then(() => client.queue("/e").consume(work)),
  };

  it.each(Object.entries(calls))("is unknown only once %s has started it", async (name, call) => {
    const client = await connect(cluster.endpoints);
    const closing = call(client, () => client.close());
    // For the recipes that run until they are stopped, `close` is such a stop.
    if (name === "withLock")
      await expect(closing).rejects.toMatchObject({ code: "CLOSED", outcome: "unknown" });
    else await expect(closing).resolves.toBeUndefined();
    await expect(call(client, vi.fn())).rejects.toMatchObject({ code: "CLOSED", outcome: "did-not-happen" });
  });

  it("is unknown for an error of the work's own call, which keeps its class", async () => {
    await using client = await connect(cluster.endpoints);
    const inner = new Fenced("the second write");
    const error = await client.withLock("/f", () => Promise.reject(inner)).catch((thrown: unknown) => thrown);
    expect(error).toMatchObject({ message: inner.message, stack: inner.stack, outcome: "unknown" });
    expect([error instanceof Fenced, isNativeError(error), inner.outcome]).toEqual([
      true,
      true,
      "did-not-happen",
    ]);
  });

  it("does not keep a leader from restarting after an outage inside withLock", async () => {
    await using client = await connect(cluster.endpoints);
    const work = vi.fn().mockRejectedValueOnce(new NoQuorum("put")).mockResolvedValue("done");
    expect(await client.runWhileLeading("/g", "me", () => client.withLock("/h", work))).toBe("done");
  });
});

it("a lockDetached that fails in an outage frees its lock afterwards, even without a session", async () => {
  await using client = await connect(cluster.endpoints, { requestTimeoutMs: 2_000, reopenSession: false });
  const put = client.put.bind(client);
  vi.spyOn(client, "put").mockImplementationOnce(async (...given) => {
    await put(...given);
    await client.revokeLease(client.sessionId).catch(() => undefined);
    cluster.reachable = false;
    throw new NoQuorum("the response was lost");
  });
  await expect(client.lockDetached("/order", 86_400_000)).rejects.toThrow("the response was lost");
  cluster.reachable = true;
  await using other = await connect(cluster.endpoints);
  await eventually(async () => (await other.leader("/order")) === undefined, "the lock to be free");
});

it("trySemaphore grants every free permit while other callers become holders", async () => {
  await using client = await connect(cluster.endpoints);
  for (let round = 0; round < 20; round += 1) {
    const tries = Array.from({ length: 20 }, (_, at) =>
      sleep(at).then(() => client.trySemaphore("/try", 20)),
    );
    const permits = await Promise.all(tries);
    expect(permits).not.toContain(undefined);
    await Promise.all(permits.map((permit) => permit?.release()));
  }
});

it("1,000 callers queue for 100 permits within 4 MB, and all get their turn", async () => {
  const { queuedBytes, holdersMax } = await semaphoreBurst(1_000, 100);
  expect(queuedBytes).toBeLessThanOrEqual(4e6);
  expect(holdersMax).toBe(100);
});
