import { cpSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { HistoryChanged, type Quorate } from "#sdk";
import { cli } from "../cli/cli-run.ts";
import { eventually, withGrowingTimeout } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** The fields of `quorate inspect` that the test uses. */
interface Inspected {
  readonly last: { readonly term: number; readonly index: number };
  readonly state: { readonly history: string };
}

async function inspect(directory: string): Promise<Inspected> {
  const { code, stdout, stderr } = await cli(["inspect", directory, "--output", "json"]);
  expect({ code, stderr }).toEqual({ code: 0, stderr: "" });
  return JSON.parse(stdout) as Inspected;
}

/** Puts keys sequentially until the client is closed. Returns the revisions of the acknowledged puts. */
async function write(client: Quorate, prefix: string): Promise<Map<string, number>> {
  const acknowledged = new Map<string, number>();
  for (let i = 0; ; i++) {
    const key = `${prefix}/${i}`;
    try {
      acknowledged.set(key, (await client.put(key, key, { timeoutMs: 60_000 })).revision);
    } catch {
      return acknowledged;
    }
  }
}

/** Watches through any outage until the watch fails, and resolves with the error. */
async function endOfWatch(client: Quorate): Promise<unknown> {
  const options = { recursive: true, unservedTimeoutMs: Number.POSITIVE_INFINITY } as const;
  try {
    for await (const _ of client.watch("/services", options));
    return undefined;
  } catch (error) {
    return error;
  }
}

/** Returns the index of the node with the most up-to-date log. */
async function newest(cluster: LocalCluster): Promise<number> {
  const found = await Promise.all([0, 1, 2].map((index) => inspect(cluster.node(index).dataDir)));
  const positions = found.map(({ last }, node) => ({ ...last, node }));
  positions.sort((a, b) => b.term - a.term || b.index - a.index);
  return positions[0]?.node ?? 0;
}

/** Reads the contents of all files in a directory. */
function contentOf(directory: string): Map<string, string> {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((each) =>
    each.isFile(),
  );
  return new Map(
    files.map(({ parentPath, name }) => {
      const file = join(parentPath, name);
      return [file, readFileSync(file).toString("base64")];
    }),
  );
}

it("recovery from one survivor keeps acknowledged writes, notifies old clients, and excludes old members", async () => {
  await using cluster = await LocalCluster.start({ defaultTimeouts: true });
  await using session = await cluster.connect({ requestTimeoutMs: 20_000, sessionTtlMs: 60_000 });
  await session.put("/services/a", "here", { lease: "session" });
  // A single-endpoint client gets HistoryChanged immediately. Others would try their remaining endpoints for
  // 30 seconds.
  const watchers = await Promise.all([0, 1, 2].map((index) => cluster.connectTo(index, { session: false })));
  // Each client learns the history ID from its first response.
  await Promise.all(watchers.map((client) => client.get("/services/a", { timeoutMs: 20_000 })));
  const watched = watchers.map((client) => endOfWatch(client));
  const clients = await Promise.all([0, 1, 2, 3].map(() => cluster.connect({ session: false })));
  const writing = clients.map((client, at) => write(client, `/writes/${at}`));
  await eventually(async () => (await session.get("/writes/3/50")) !== undefined, "some writes");
  await Promise.all([0, 1, 2].map((index) => cluster.kill(index)));
  await Promise.all(clients.map((client) => client.close()));
  const acknowledged = new Map((await Promise.all(writing)).flatMap((each) => [...each]));

  const survivor = await newest(cluster);
  const [lost = 0, other = 0] = [0, 1, 2].filter((index) => index !== survivor);
  const { dataDir } = cluster.node(survivor);
  const returning = join(cluster.dir, "returning");
  cpSync(cluster.node(lost).dataDir, returning, { recursive: true });
  for (const index of [lost, other]) rmSync(cluster.node(index).dataDir, { recursive: true });

  const before = contentOf(dataDir);
  const { history } = (await inspect(dataDir)).state;
  const to = join(cluster.dir, "new");
  const name = `n${survivor + 1}`;
  const recovered = await cli([
    ...["recover", "--from", dataDir, "--to", to, "--name", name],
    ...["--peer-address", cluster.peerAddress(survivor), "--yes"],
  ]);
  expect(recovered).toMatchObject({ code: 0, stderr: expect.stringMatching(/will be LOST/) });
  expect(contentOf(dataDir)).toEqual(before);

  cluster.launch(survivor, ["--data-dir", to]);
  await cluster.waitForLeader();
  await using client = await cluster.connect({ requestTimeoutMs: 20_000 });
  const found = await Promise.all([...acknowledged.keys()].map((key) => client.get(key)));
  expect(new Map(found.map((entry) => [entry?.path, entry?.modRevision]))).toEqual(acknowledged);
  expect(acknowledged.size).toBeGreaterThan(100);
  expect((await client.get("/services/a"))?.lease).toBe(session.sessionId);
  expect(client.historyId).not.toBe(history);

  // Grow the cluster in the usual way.
  for (const added of [await cluster.newNode(), await cluster.newNode()]) {
    const { name: newName } = cluster.node(added);
    await client.addMember(newName, cluster.peerAddress(added));
    cluster.launch(added);
    await eventually(
      () =>
        client.promoteMember(newName).then(
          ({ learner }) => !learner,
          () => false,
        ),
      `${newName} to be promoted`,
    );
  }
  await client.put("/after", "1");

  // Check the old clients before starting an old member. They may fail only after their outage timeout, and
  // would keep waiting if they could reach that member.
  await withGrowingTimeout((timeoutMs) =>
    expect(session.put("/late", "x", { timeoutMs })).rejects.toBeInstanceOf(HistoryChanged),
  );
  expect(await client.get("/late")).toBeUndefined();
  expect(await watched[survivor]).toBeInstanceOf(HistoryChanged);
  await Promise.all(watchers.map((client) => client.close()));

  cluster.launch(lost, ["--data-dir", returning]);
  expect(await cluster.waitForEnd(lost)).toBe(2);
  expect(cluster.log(lost)).toMatch(/serves a cluster that was restored or recovered/);

  // An old member that does not recognize the new cluster keeps running, and is rejected.
  cluster.launch(lost, ["--data-dir", returning, "--cluster-scope", "old"]);
  await eventually(
    () => /rejected a call on the peer port/.test(cluster.log(survivor)),
    "the new cluster to refuse the old member",
  );
  expect((await cluster.answer(lost)).role).not.toBe("leader");
  expect((await client.members()).map((member) => member.name).sort()).toEqual([name, "n4", "n5"]);
  await cluster.kill(survivor);
  await client.put("/after", "2");
  expect((await client.get("/after"))?.text()).toBe("2");
});
