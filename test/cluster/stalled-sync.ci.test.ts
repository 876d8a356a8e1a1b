import { expect, it } from "vitest";
import { cli } from "../cli/cli-run.ts";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Preloaded into each server. One SIGURG stalls its background syncs, and the next SIGURG resumes them. */
const STALLING = `
  import fs from "node:fs";
  import { syncBuiltinESMExports } from "node:module";
  const { fdatasync } = fs;
  let held;
  fs.fdatasync = (...args) => (held ? held.push(args) : fdatasync(...args));
  syncBuiltinESMExports();
  process.on("SIGURG", () => {
    for (const args of held ?? []) fdatasync(...args);
    held = held ? undefined : [];
  });
`;

it("a leader whose fsync stalls transfers leadership, is reported to operators, and recovers", async () => {
  await using cluster = await LocalCluster.start({
    env: { NODE_OPTIONS: `--import=data:text/javascript,${encodeURIComponent(STALLING)}` },
    defaultTimeouts: true,
  });
  await using client = await cluster.connect({ sessionTtlMs: 2 * WAIT_TIMEOUT_MS });
  const stalled = await cluster.waitForLeader();
  const page = (path: string) => fetch(`http://127.0.0.1:${cluster.node(stalled).httpPort}${path}`);
  const pendingSeconds = async (): Promise<number> =>
    Number(/^quorate_log_pending_seconds (.+)$/m.exec(await (await page("/metrics")).text())?.[1]);

  cluster.signal(stalled, "SIGURG");
  await eventually(async () => {
    await client.put("/a", "1", { timeoutMs: WAIT_TIMEOUT_MS });
    return (await pendingSeconds()) > 3;
  }, "the metric");
  await eventually(async () => (await (await page("/readyz")).text()).includes("has stalled"), "/readyz");
  expect((await page("/livez")).status).toBe(200);
  const doctor = await cli(["doctor", "--endpoints", cluster.endpoints.join(",")]);
  expect(doctor.stdout).toContain("its log has been waiting for the disk");

  cluster.signal(stalled, "SIGURG");
  await eventually(async () => (await page("/readyz")).ok && (await pendingSeconds()) === 0, "the recovery");
  await cluster.waitForAgreement();
});
