import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { expect, it } from "vitest";
import { TcpProxy } from "#testing/network";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { cli } from "./cli-run.ts";

/** More keys than fit in the in-flight transactions, or in a store of 1 MiB. */
const KEYS = 3_000;

it("a restore applies pipelined transactions in order, and fails if any of them fails", async () => {
  await using source = await LocalCluster.start({ nodes: 1 });
  const keys = Array.from({ length: KEYS }, (_, i) => ({
    key: `/k/${KEYS + i}`,
    value: `ü${i}`.repeat(100),
  }));
  const input = keys.map((key) => JSON.stringify(key)).join("\n");
  await cli(["import", "-"], { endpoints: source.endpoints, input });
  const file = join(source.dir, "backup");
  await cli(["backup", "create", file], { endpoints: source.endpoints });

  await using target = await LocalCluster.start({ nodes: 1 });
  expect((await cli(["backup", "restore", file], { endpoints: target.endpoints })).code).toBe(0);
  const { stdout } = await cli(["export", "/k"], { endpoints: target.endpoints });
  const restored = stdout
    .trim()
    .split("\n")
    .map((line): { createRevision: number } => JSON.parse(line));
  expect(restored.sort((a, b) => a.createRevision - b.createRevision)).toMatchObject(keys);

  await using small = await LocalCluster.start({ nodes: 1, flags: ["--space-bytes-max", "1048576"] });
  const failed = await cli(["backup", "restore", file], { endpoints: small.endpoints });
  expect(failed).toMatchObject({ stdout: "", stderr: expect.stringContaining("space") });
});

it("an import waits for a write that takes longer than the default timeout to arrive", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  using link = await TcpProxy.open(Number(cluster.endpoints[0]?.split(":")[1]));
  let uploadedBytes = 0;
  let isHeld = false;
  link.disturb({
    alter: (bytes, { direction }) => {
      if (direction === "outbound") uploadedBytes += bytes.length;
      if (uploadedBytes > 100_000 && !isHeld) {
        isHeld = true;
        link.hold("outbound");
        void sleep(6_000).then(() => link.release("outbound"));
      }
      return bytes;
    },
  });
  const input = JSON.stringify({ key: "/large", value: "x".repeat(1_000_000) });
  expect(await cli(["import", "-"], { endpoints: [link.address], input })).toMatchObject({ code: 0 });
  expect(isHeld).toBe(true);
});
