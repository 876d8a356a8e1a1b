import { describe, expect, it } from "vitest";
import { eventually, sleep } from "../../../../test/eventually.js";
import { scriptedCluster } from "../../../test-support/scripted-cluster.js";
import { steadyClock } from "../../../test-support/steady-clock.js";

steadyClock();

const { startNode, open } = scriptedCluster();

/** Longer than any test, so a call that waits this long fails its test. */
const NEVER_MS = 600_000;

/** Starts a node that ignores the removal of queue entries until `serveRemovals` is called. */
async function withStalledRemovals(requestTimeoutMs = NEVER_MS) {
  const node = await startNode();
  const client = await open(node, { requestTimeoutMs });
  // An ordinary sequential key makes every lock on this path fail, after its entry has been put.
  await client.put("/invalid", "", { sequential: true });
  let removals = 0;
  node.onOperation = ({ operation }) => {
    // Only a removal has a compare.
    if (operation.case !== "txn" || operation.value.compares.length === 0) return { kind: "serve" };
    removals += 1;
    return { kind: "ignore" };
  };
  return {
    client,
    entries: () => [...node.store.entries.keys()].filter((path) => path.startsWith("/invalid/")),
    removalSent: () => eventually(() => removals > 0),
    serveRemovals: () => {
      node.onOperation = () => ({ kind: "serve" });
      node.breakSessions();
    },
  };
}

describe("a lock that fails with an error", () => {
  it("rejects only after its entry has been removed", async () => {
    const { client, entries, removalSent, serveRemovals } = await withStalledRemovals();
    const outcome = client.lock("/invalid").catch(({ code }) => code);
    await removalSent();
    expect(await Promise.race([outcome, sleep(50).then(() => "pending")])).toBe("pending");
    serveRemovals();
    expect(await outcome).toBe("INVALID_ARGUMENT");
    expect(entries()).toHaveLength(1);
  });

  it("reports that error at its timeout if the removal gets no response", async () => {
    const { client } = await withStalledRemovals();
    const calls = [
      client.lock("/invalid", { timeoutMs: 500 }),
      client.lockAll(["/invalid"], { timeoutMs: 500 }),
    ];
    const codes = await Promise.all(calls.map((call) => call.catch(({ code }) => code)));
    expect(codes).toEqual(["INVALID_ARGUMENT", "INVALID_ARGUMENT"]);
  });

  it("reports that error when it is aborted during the removal", async () => {
    const { client, removalSent } = await withStalledRemovals();
    const stop = new AbortController();
    const outcome = client.lock("/invalid", { signal: stop.signal }).catch(({ code }) => code);
    await removalSent();
    stop.abort();
    expect(await outcome).toBe("INVALID_ARGUMENT");
  });

  it("waits for the removal no longer than the request timeout", async () => {
    const { client } = await withStalledRemovals(500);
    await expect(client.lock("/invalid")).rejects.toMatchObject({ code: "INVALID_ARGUMENT" });
  });
});

it("a lock that times out or is aborted does not wait for the removal of its entry", async () => {
  const { client } = await withStalledRemovals();
  await client.lock("/held");
  await expect(client.lock("/held", { timeoutMs: 100 })).rejects.toMatchObject({ code: "DEADLINE_EXCEEDED" });
  const signal = AbortSignal.timeout(100);
  await expect(client.lock("/held", { signal })).rejects.toMatchObject({ code: "CANCELLED" });
});

it("a trySemaphore whose read times out does not wait another timeout for the removal", async () => {
  const node = await startNode();
  const client = await open(node, { requestTimeoutMs: 2_000 });
  // So many holders take a read to count. The node hangs once it has confirmed the entry.
  await Promise.all(Array.from({ length: 20 }, () => client.semaphore("/permits", 21)));
  const hasEntry = (): boolean =>
    [...node.store.entries.keys()].some((path) => path.startsWith("/permits/turn/"));
  node.onOperation = () => ({ kind: hasEntry() ? "ignore" : "serve" });
  const beganMs = performance.now();
  await expect(client.trySemaphore("/permits", 21)).rejects.toThrow("gave up after 2 s");
  expect(performance.now() - beganMs).toBeLessThan(3_000);
});
