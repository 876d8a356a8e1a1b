import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { runServer, type ServerEnd } from "../cluster/server-run.ts";
import { SmallDisk } from "../cluster/small-disk.ts";

let cluster: LocalCluster;
let dataDir: string;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  dataDir = cluster.node(0).dataDir;
  await using client = await cluster.connect();
  await client.put("/kept", "before");
});

beforeEach(async () => {
  await cluster.shutDown(0);
});

/** After every resource failure, the node must restart with its data intact. */
afterEach(async () => {
  cluster.launch(0);
  await cluster.waitForLeader();
  await using client = await cluster.connect();
  expect((await client.get("/kept"))?.text()).toBe("before");
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

/** Checks the exit code, and that one line names the directory and member without mentioning corruption. */
function expectRefusal({ code, stderr }: ServerEnd, says: RegExp): void {
  expect(stderr).toMatch(says);
  expect(stderr.trimEnd().split("\n")).toHaveLength(1);
  expect(stderr).toContain(`quorate server: ${dataDir}, the data directory of member "n1": `);
  expect(stderr).toContain("It is not damaged: ");
  expect(code).toBe(3);
}

it("a full disk is not reported as corruption, at a first start or a restart", async () => {
  if (!SmallDisk.isPossible) {
    // A file size limit fails the same writes as a full disk.
    expectRefusal(await runServer(cluster.flags(0), {}, "-f 0"), /EFBIG.*ulimit -f unlimited/);
    return;
  }
  const aside = join(cluster.dir, "aside");
  cpSync(dataDir, aside, { recursive: true });
  {
    using disk = new SmallDisk(dataDir, 64 * 1_048_576);
    cpSync(aside, dataDir, { recursive: true });
    disk.fill();
    expectRefusal(await runServer(cluster.flags(0)), /its disk is full \(.*`df -h /);
    disk.makeRoom();
    cluster.launch(0);
    await cluster.waitForLeader();
    await cluster.shutDown(0);

    for (const file of readdirSync(dataDir)) rmSync(join(dataDir, file), { recursive: true });
    disk.fill();
    expectRefusal(await runServer(cluster.flags(0)), /its disk is full \(/);
    expect(readdirSync(dataDir)).toEqual(["somebody-elses-file"]);
  }
});

it("the error for an exceeded file size limit names that limit", async () => {
  expectRefusal(await runServer(cluster.flags(0), {}, "-f 0"), /EFBIG.*ulimit -f unlimited/);
});

it("too low an open file limit is reported in one line", async () => {
  // Enough descriptors for Node.js to start, but not for a node.
  const { code, stderr } = await runServer(cluster.flags(0), {}, "-n 26");
  expect(stderr).toMatch(/^quorate server: the open file limit is too low .*ulimit -n.*\n$/);
  expect(code).toBe(3);
});
