import { cpSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { runServer, SERVER, ServerRun, withFlags } from "../cluster/server-run.js";
import { eventually, sleep } from "../eventually.js";
import { checkoutOf, serverOf, taggedReleases } from "./checkout.js";

/** The release that opens the current directories, although it lacks their feature level. */
const V020 = "ca53b418";
/** A rollback to any other release must work. */
const TOO_OLD = ["057742e", "019a62ce", "c312833f", "eb7a5f3c", V020];
/** How long a release that is too old runs after it has started. It dials its peers every second. */
const OBSERVED_MS = 6_000;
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

/** Runs a release that is too old on a stopped node, until it exits or has had time to do harm. */
async function runTooOld(cluster: LocalCluster, index: number, program: string) {
  await using run = new ServerRun(cluster.flags(index), { program });
  await eventually(() => run.pid === undefined || run.stderr.includes("serving"), "the release to start");
  let wasReady = false;
  for (const end = Date.now() + OBSERVED_MS; run.pid !== undefined && Date.now() < end; await sleep(5)) {
    wasReady ||= (await readiness(cluster, index)) === true;
  }
  return { wasReady, output: run.stderr };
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

describe.each(taggedReleases())("new, %s, new", (version) => {
  let old = "";
  beforeAll(() => {
    const checkout = checkoutOf(version);
    old = serverOf(checkout);
    return () => rmSync(checkout, { recursive: true });
  }, BUILD_MAX_MS);

  if (!TOO_OLD.includes(version)) {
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
    return;
  }

  it("is never ready on one node, and says why", () =>
    losesNothing(3, async (cluster) => {
      await cluster.shutDown(2);
      const { wasReady, output } = await runTooOld(cluster, 2, old);
      expect(wasReady).toBe(false);
      expect(output).toMatch(
        version === V020 ? /requires 0\.3\.0 or later/ : /has state format|but no log\.db/,
      );
      expect(identityOf(cluster.node(2).dataDir).standing).toBe("formed");
      await restart(cluster, [2], SERVER);
    }));

  it.each([1, 3])("does no harm on all of %i nodes", (nodes) =>
    losesNothing(nodes, async (cluster) => {
      const all = everyNode(cluster);
      await Promise.all(all.map((index) => cluster.shutDown(index)));
      // An orchestrator starts a node again after it has exited.
      for (const _ of [1, 2]) await Promise.all(all.map((index) => runTooOld(cluster, index, old)));
      await restart(cluster, all, SERVER);
      if (version === V020)
        expect(all.map((index) => cluster.log(index)).join()).toMatch(/clearing the mark/);
    }),
  );

  if (version !== V020) return;

  it("does not take back a stale copy that the release has marked", () =>
    losesNothing(3, async (cluster) => {
      const copy = join(cluster.dir, "copy");
      await cluster.shutDown(2);
      cpSync(cluster.node(2).dataDir, copy, { recursive: true });
      await restart(cluster, [2], SERVER);
      await cluster.shutDown(2);
      const onCopy = withFlags(cluster.flags(2), { "data-dir": copy });
      await new ServerRun(onCopy, { program: old }).end();
      expect(identityOf(copy).standing).toBe("disowned");
      const { stderr, log } = await runServer(onCopy);
      expect(stderr).toMatch(/is not the newest directory/);
      expect(log).not.toMatch(/serving/);
      await restart(cluster, [2], SERVER);
    }));
});
