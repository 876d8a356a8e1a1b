import { expect, it } from "vitest";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { SERVER } from "./server-run.ts";
import { before, restart } from "./upgrade.ts";

// Without an older server, this is a variant of snapshot.ci.test.ts.
it("transfers snapshots with large values to an upgraded node, and from that node to an older one", async () => {
  await using cluster = await LocalCluster.start({
    program: before,
    flags: ["--log-entries-kept", "100"],
    defaultTimeouts: true,
  });
  await using client = await cluster.connect({ requestTimeoutMs: 30_000, sessionTtlMs: 60_000 });
  const written = new Map<string, string>();
  const catchUp = async (absent: number, program: string, leader: number): Promise<void> => {
    if ((await cluster.waitForLeader()) !== leader)
      await client.transferLeadership(cluster.node(leader).name);
    await cluster.kill(absent);
    const { appliedIndex } = await cluster.answer(leader);
    for (let i = 0; i < 300; i++) {
      const [key, value] = [`/large/${absent}/${i % 200}`, `${i},`.repeat(1_000)];
      await client.put(key, value);
      written.set(key, value);
    }
    const isCut = async (): Promise<boolean> =>
      (await cluster.answer(leader)).logFirstIndex > appliedIndex + 50;
    await eventually(isCut, "the leader to cut its log");
    cluster.program = program;
    cluster.launch(absent);
    await eventually(
      () => cluster.log(absent).includes("installed a snapshot"),
      "a snapshot to be installed",
    );
    await cluster.waitForAgreement();
  };
  await catchUp(0, SERVER, 2);
  await catchUp(1, before, 0);
  // Restart each node again after the upgrade, to check that it can load the state that the upgraded cluster
  // wrote.
  for (const index of [1, 2, 0, 1, 2]) {
    await restart(cluster, index, SERVER);
    await using local = await cluster.connectTo(index, { requestTimeoutMs: 30_000 });
    const keys = [...written.keys()];
    const entries = await Promise.all(keys.map((key) => local.get(key, { consistency: "serializable" })));
    expect(entries.map((entry) => entry?.text())).toEqual([...written.values()]);
  }
  await cluster.waitForAgreement();
});
