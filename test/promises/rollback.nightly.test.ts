import { readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { SERVER } from "../cluster/server-run.js";
import { eventually, sleep } from "../eventually.js";
import { checkoutOf, serverOf } from "./checkout.js";
import { previousRelease } from "./released.js";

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
async function losesNothing(nodes: number, steps: (cluster: LocalCluster) => Promise<void>): Promise<void> {
  await using cluster = await LocalCluster.start({ nodes, defaultTimeouts: true });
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

describe("a rollback to the previous release, and a second upgrade", () => {
  let old = "";
  beforeAll(() => {
    const checkout = checkoutOf(previousRelease().version);
    old = serverOf(checkout);
    return () => rmSync(checkout, { recursive: true });
  }, BUILD_MAX_MS);

  it("serves on each node in turn, while a client keeps its lock", () =>
    losesNothing(3, async (cluster) => {
      await using client = await cluster.connect({ sessionTtlMs: 30_000 });
      const lock = await client.lock("/lock");
      for (const program of [old, SERVER]) await restart(cluster, [0], program);
      for (const program of [old, SERVER]) {
        for (const index of everyNode(cluster)) await restart(cluster, [index], program);
      }
      expect(lock.signal.aborted).toBe(false);
    }));

  it.each([1, 3])("serves on all of %i nodes at once", (nodes) =>
    losesNothing(nodes, async (cluster) => {
      for (const program of [old, SERVER]) await restart(cluster, everyNode(cluster), program);
    }),
  );
});
