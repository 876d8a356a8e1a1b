import { cpSync, readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { runServer, type ServerEnd } from "../cluster/server-run.js";
import { SmallDisk } from "../cluster/small-disk.js";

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

/** Whatever was refused: nothing was damaged by it, and the node comes back with what it held. */
afterEach(async () => {
  cluster.launch(0);
  await cluster.waitForLeader();
  await using client = await cluster.connect();
  expect((await client.get("/kept"))?.text()).toBe("before");
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

/**
 * It ended with the exit code for that, and one line that names directory and member, and speaks of no
 * damage.
 */
function expectRefusal({ code, stderr }: ServerEnd, says: RegExp): void {
  expect(stderr).toMatch(says);
  expect(stderr.trimEnd().split("\n")).toHaveLength(1);
  expect(stderr).toContain(`quorate server: ${dataDir}, the data directory of member "n1": `);
  expect(stderr).toContain("It is not damaged: ");
  expect(code).toBe(3);
}

it("a disk that is full is not called damage, at a restart nor at a first start", async () => {
  if (!SmallDisk.isPossible) {
    // A file that may not grow is refused at the same places.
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

it("a file that may not grow is told with the limit", async () => {
  expectRefusal(await runServer(cluster.flags(0), {}, "-f 0"), /EFBIG.*ulimit -f unlimited/);
});

it("too few open files are told in one line", async () => {
  // Enough for Node.js to begin, and not to load the program.
  const { code, stderr } = await runServer(cluster.flags(0), {}, "-n 26");
  expect(stderr).toMatch(/^quorate server: the open file limit is too low .*ulimit -n.*\n$/);
  expect(code).toBe(3);
});
