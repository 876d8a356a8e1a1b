import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { SERVER } from "../cluster/server-run.ts";
import { eventually, eventuallyPasses, sleep } from "../eventually.ts";
import { checkoutOf, sdkOf, serverOf } from "./checkout.ts";
import { previousRelease } from "./released.ts";

const BUILD_MAX_MS = 900_000;

const everyNode = (cluster: LocalCluster): number[] => cluster.endpoints.map((_, index) => index);

function readiness(cluster: LocalCluster, index: number): Promise<boolean | undefined> {
  return fetch(`http://127.0.0.1:${cluster.node(index).httpPort}/readyz`).then(
    ({ ok }) => ok,
    () => undefined,
  );
}

function identityOf(dataDir: string): { incarnation: unknown; standing: unknown } {
  const { incarnation, standing } = JSON.parse(readFileSync(join(dataDir, "identity.json"), "utf8"));
  return { incarnation, standing };
}

/** Restarts the nodes together, and waits until they are ready. */
async function restart(cluster: LocalCluster, nodes: readonly number[], program: string): Promise<void> {
  await Promise.all(nodes.map((index) => cluster.shutDown(index)));
  cluster.program = program;
  for (const index of nodes) cluster.launch(index);
  for (const index of nodes) {
    await eventually(async () => {
      cluster.throwIfCrashed();
      return (await readiness(cluster, index)) === true;
    }, `node ${index} to be ready`);
  }
}

/** Runs `steps` under continuous writes, and checks that every node keeps its directory and those writes. */
async function losesNothing(
  program: string,
  nodes: number,
  steps: (cluster: LocalCluster) => Promise<void>,
): Promise<void> {
  await using cluster = await LocalCluster.start({ program, nodes, defaultTimeouts: true });
  await using writer = await cluster.connect({ session: false, requestTimeoutMs: 1_000 });
  const identities = () => everyNode(cluster).map((index) => identityOf(cluster.node(index).dataDir));
  const before = identities();
  const acknowledged: string[] = [];
  let isWriting = true;
  const writing = (async () => {
    for (let n = 0; isWriting; n++, await sleep(20)) {
      await writer.put(`/kept/${n}`, "").then(
        () => acknowledged.push(`/kept/${n}`),
        () => undefined,
      );
    }
  })();
  const moreWrites = (count = acknowledged.length + 50) =>
    eventually(() => acknowledged.length >= count, "writes");
  try {
    await moreWrites();
    await steps(cluster);
    await moreWrites();
  } finally {
    isWriting = false;
    await writing;
  }
  await cluster.waitForAgreement();
  expect(identities()).toEqual(before);
  await using reader = await cluster.connect({ session: false });
  const lost = new Set(acknowledged);
  for await (const { path } of reader.walk("/kept")) lost.delete(path);
  expect([...lost]).toEqual([]);
}

describe("an upgrade from the previous release", () => {
  let checkout = "";
  let old = "";
  beforeAll(() => {
    checkout = checkoutOf(previousRelease().version);
    old = serverOf(checkout);
    return () => rmSync(checkout, { recursive: true });
  }, BUILD_MAX_MS);

  it("can be rolled back until the last node, while an old client keeps its lock", () =>
    losesNothing(old, 3, async (cluster) => {
      const oldSdk = await sdkOf(checkout);
      await using oldClient = await oldSdk.connect(cluster.endpoints, { sessionTtlMs: 30_000 });
      const lock = await oldClient.lock("/lock");
      for (const program of [SERVER, old, SERVER]) {
        for (const index of [0, 1]) await restart(cluster, [index], program);
      }
      for (const index of everyNode(cluster)) {
        await using client = await cluster.connectTo(index);
        await expect(client.lock("/new")).rejects.toThrow(/level 17.*finish the upgrade/);
        expect((await client.list("/new")).nodes).toEqual([]);
      }

      await restart(cluster, [2], SERVER);
      await using client = await cluster.connectTo(2);
      await eventuallyPasses(() => client.lock("/new"));
      expect(await oldClient.tryLock("/new")).toBeUndefined();
      expect(await client.tryLock("/lock")).toBeUndefined();
      expect(lock.signal.aborted).toBe(false);
    }));

  it.each([1, 3])("of %i nodes cannot be rolled back once the level has risen, and says why", (nodes) =>
    losesNothing(old, nodes, async (cluster) => {
      await restart(cluster, everyNode(cluster), SERVER);
      await using client = await cluster.connectTo(0);
      await eventuallyPasses(async () => (await client.lock("/new")).release());
      await client.close();
      await cluster.shutDown(0);
      cluster.program = old;
      cluster.launch(0);
      expect(await cluster.waitForEnd(0)).not.toBe(0);
      expect(cluster.log(0)).toMatch(/too old for this cluster: start a version with level 17/);
      cluster.program = SERVER;
      cluster.launch(0);
      await eventually(() => readiness(cluster, 0), "node 0 to be ready");
    }),
  );
});
