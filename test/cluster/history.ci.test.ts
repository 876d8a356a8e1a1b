import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { HistoryChanged, type Quorate, type Watch, type WatchEvent } from "#sdk";
import { startQuietCluster } from "../bad-input/unchanged.ts";
import { eventually } from "../eventually.ts";
import { allowWarnings } from "../warnings.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Wipes every node's data, and restarts the nodes with the same flags to form a new cluster. */
async function loseEverything(cluster: LocalCluster): Promise<void> {
  for (let i = 0; i < cluster.size; i++) await cluster.kill(i);
  for (let i = 0; i < cluster.size; i++) rmSync(cluster.node(i).dataDir, { recursive: true });
  for (let i = 0; i < cluster.size; i++) cluster.launch(i);
  await cluster.waitForLeader();
}

/** Records a watch's events and how it ended. */
class Watched {
  readonly events: WatchEvent[] = [];
  error: unknown;

  constructor(watch: Watch) {
    void this.#follow(watch);
  }

  async #follow(watch: Watch): Promise<void> {
    try {
      for await (const event of watch) this.events.push(event);
    } catch (error) {
      this.error = error;
    }
  }
}

async function historyOf(client: Quorate): Promise<string> {
  await eventually(async () => {
    await client.get("/x");
    return client.historyId !== undefined;
  }, "the history to have an id");
  return client.historyId ?? "";
}

it("clients get HistoryChanged instead of resuming after a cluster loses its data", async () => {
  allowWarnings("QUORATE_SESSION_EXPIRED");
  await using cluster = await startQuietCluster();
  await using plain = await cluster.connect({ session: false, requestTimeoutMs: 20_000 });
  await using session = await cluster.connect({ requestTimeoutMs: 20_000, sessionTtlMs: 60_000 });
  for (let i = 0; i < 20; i++) await plain.put(`/a/${i}`, "old");
  const history = await historyOf(plain);
  expect(session.historyId).toBe(history);
  const options = { recursive: true, unservedTimeoutMs: Number.POSITIVE_INFINITY };
  const watches = (["fail", "relist"] as const).map(
    (onCompacted) => new Watched(plain.watch("/a", { ...options, onCompacted })),
  );
  // Wait for each watch's first event, which shows that it is established.
  await eventually(async () => {
    await plain.put("/a/mark", "old");
    return watches.every(({ events }) => events.length > 0);
  }, "the watches");
  const { revision } = await session.put("/a/last", "old");
  const outcome = { sessionId: session.sessionId, sequence: 1, history };

  await loseEverything(cluster);
  await using anew = await cluster.connect({ session: false, requestTimeoutMs: 20_000 });
  const another = await historyOf(anew);
  expect(another).not.toBe(history);
  for (let i = 0; i < 30; i++) await anew.put(`/a/${i}`, "new");

  await eventually(() => watches.every(({ error }) => error !== undefined), "the end of the watches");
  for (const { error, events } of watches) {
    expect(error).toBeInstanceOf(HistoryChanged);
    expect(events.filter(({ entry }) => entry?.text() !== "old")).toEqual([]);
  }
  const stale = { consistency: "serializable", minRevision: revision, history } as const;
  await expect(plain.get("/a/1")).rejects.toBeInstanceOf(HistoryChanged);
  await expect(anew.get("/a/1", stale)).rejects.toBeInstanceOf(HistoryChanged);
  await expect(anew.outcome(outcome)).rejects.toBeInstanceOf(HistoryChanged);
  await expect(anew.history("/a/1", { fromRevision: 1, history }).next()).rejects.toBeInstanceOf(
    HistoryChanged,
  );
  await expect(anew.watch("/a", { fromRevision: 1, history }).next()).rejects.toBeInstanceOf(HistoryChanged);
  await expect(session.put("/a/1", "old")).rejects.toBeInstanceOf(HistoryChanged);
  expect(session.state).toBe("expired");
  expect((await anew.get("/a/1"))?.text()).toBe("new");
  for (const endpoint of cluster.endpoints) {
    expect((await anew.status(endpoint)).historyId).toBe(another);
  }
});

it("a cluster whose data directories were rolled back rejects a client that saw a later revision, and logs it", async () => {
  allowWarnings("QUORATE_SESSION_EXPIRED");
  await using cluster = await LocalCluster.start({ defaultTimeouts: true, nodes: 1 });
  await using session = await cluster.connect({ requestTimeoutMs: 20_000, sessionTtlMs: 60_000 });
  await historyOf(session);
  await session.put("/a", "copied");
  const { dataDir } = cluster.node(0);
  const copy = join(cluster.dir, "copy");
  await cluster.shutDown(0);
  cpSync(dataDir, copy, { recursive: true });
  cluster.launch(0);
  // A restart with intact data does not count as a rollback.
  await session.put("/a", "lost");
  await cluster.shutDown(0);
  rmSync(dataDir, { recursive: true });
  cpSync(copy, dataDir, { recursive: true });
  cluster.launch(0);
  await expect(session.put("/a", "goes on")).rejects.toBeInstanceOf(HistoryChanged);
  await eventually(
    () => cluster.log(0).includes("the cluster has lost acknowledged writes"),
    "the node to say so",
  );
  await using anew = await cluster.connect({ requestTimeoutMs: 20_000 });
  expect((await anew.get("/a"))?.text()).toBe("copied");
});
