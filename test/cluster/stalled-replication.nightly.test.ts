import { expect, it } from "vitest";
import { ErrorCode } from "#proto";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { BareWatch } from "./bare-watch.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Larger than any batch of heartbeats, even on a busy machine. */
const CHUNK_BYTES_MAX = 8_000;
const LARGE = "large".repeat(10_000);

async function page(cluster: LocalCluster, index: number, path: string): Promise<string> {
  const response = await fetch(`http://127.0.0.1:${cluster.node(index).httpPort}${path}`);
  return `${response.status} ${await response.text()}`;
}

// The script of the same name in test/scenarios, on real connections.
// The nodes use different peer transports. Long timeouts prevent spurious elections on a busy machine.
it("a follower that gets heartbeats but no entries stops serving, and a leader without a majority is replaced", async () => {
  await using cluster = await LocalCluster.start({
    proxied: true,
    flags: (name) => ["--election-timeout-ms", "1500", "--peer-frames", name === "n1" ? "off" : "on"],
    defaultTimeouts: true,
  });
  const leader = await cluster.waitForLeader();
  const [one, other] = [(leader + 1) % 3, (leader + 2) % 3];
  await using atLeader = await cluster.connectTo(leader, { session: false });
  await atLeader.put("/w", "small");
  await eventually(async () => (await page(cluster, one, "/readyz")).startsWith("200"), "the follower");
  using watch = new BareWatch(cluster.endpoints[one] ?? "", "/w");
  await eventually(() => watch.replies.length > 0, "the watch");

  cluster.proxy(leader, one).narrow(CHUNK_BYTES_MAX);
  await atLeader.put("/w", LARGE);
  await eventually(() => watch.endedWith !== undefined, "the watch to end");
  expect(watch.endedWith).toBe(ErrorCode.NO_QUORUM);
  expect(await page(cluster, one, "/readyz")).toMatch(/^503 /);
  await eventually(
    async () => (await page(cluster, one, "/metrics")).includes("\nquorate_replication_stalled 1"),
    "the metric",
  );

  cluster.proxy(leader, other).narrow(CHUNK_BYTES_MAX);
  await using atOther = await cluster.connectTo(other, { sessionTtlMs: 2 * WAIT_TIMEOUT_MS });
  await atOther.put("/w", `${LARGE}!`, { timeoutMs: WAIT_TIMEOUT_MS });
  expect(await cluster.waitForLeader()).not.toBe(leader);
  await eventually(async () => (await page(cluster, one, "/readyz")).startsWith("200"), "the follower");
});
