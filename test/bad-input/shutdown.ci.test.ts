import { expect, it } from "vitest";
import { connect, type StateChange } from "#sdk";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";

/**
 * Milliseconds within which a node must exit regardless of its clients: below any supervisor's stop timeout.
 */
const PROMPT_MS = 10_000;

it("shuts down promptly and cleanly on SIGTERM and SIGINT while clients hold sessions, watches and locks", async () => {
  await using cluster = await LocalCluster.start();
  const states: StateChange[] = [];
  const clients = await Promise.all(
    cluster.endpoints.map((endpoint) =>
      connect([endpoint, ...cluster.endpoints], {
        followLeader: false,
        sessionTtlMs: 30_000,
        onStateChange: (state) => states.push(state),
      }),
    ),
  );
  try {
    const watches = clients.map((client) => client.watch("/busy", { recursive: true, initial: true }));
    const firsts = watches.map((watch) => watch.next());
    const locks = await Promise.all(clients.map((client, i) => client.lock(`/locks/${i}`)));
    await clients[0]?.put("/busy/1", "x");
    await Promise.all(firsts);
    // This lock request is still queued when its node stops.
    const queued = clients[1]?.lock("/locks/0", { timeoutMs: 60_000 });

    expect(await stopWithin(cluster, 0, "SIGTERM")).toBe(0);
    await cluster.waitForLeader();
    for (const lock of locks) expect(lock.signal.aborted).toBe(false);
    for (const client of clients) await client.put("/busy/2", "x", { timeoutMs: 15_000 });
    await eventually(
      () => clients.every(({ state }) => state === "connected"),
      "every session to be resumed",
    );
    await locks[0]?.release();
    expect((await queued)?.token).toBeGreaterThan(locks[0]?.token ?? Number.MAX_SAFE_INTEGER);

    // A node without a quorum must stop just as quickly.
    expect(await stopWithin(cluster, 1, "SIGINT")).toBe(0);
    expect(await stopWithin(cluster, 2, "SIGTERM")).toBe(0);
    expect(states).not.toContain("expired");
  } finally {
    await Promise.all(clients.map((client) => client.close()));
  }
});

async function stopWithin(
  cluster: LocalCluster,
  node: number,
  signal: NodeJS.Signals,
): Promise<number | null> {
  const gone = cluster.node(node).end(signal);
  await eventually(() => !cluster.isRunning(node), `node ${node} to stop`, PROMPT_MS);
  return await gone;
}
