import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import { connect, type Quorate } from "#sdk";
import { startCluster, type TestCluster } from "#testing";
import { root } from "../cli/cli-run.ts";
import { eventually } from "../eventually.ts";
import { TestProcess } from "../test-process.ts";

const printed = readFileSync(join(root, "docs/examples/service.mjs"), "utf8");
/** The service with times that suit a busy machine, for the tests in which no call should time out. */
const patient = printed
  .replace("connectTimeoutMs:", "requestTimeoutMs: 60_000, sessionTtlMs: 600_000, $&")
  .replace("timeoutMs: 5_000", "timeoutMs: 60_000")
  .replace("drainMs: 2_000", "drainMs: 10");

let cluster: TestCluster;
let observer: Quorate;
beforeEach(async () => {
  cluster = await startCluster();
  observer = await connect(cluster.endpoints, { requestTimeoutMs: 60_000, sessionTtlMs: 600_000 });
});
afterEach(async () => {
  cluster.reachable = true;
  await observer.close();
  await cluster.close();
});

/** Starts the service. */
function start(source: string) {
  const env = { ...process.env, QUORATE_ENDPOINTS: cluster.endpoints.join(), HOST: "127.0.0.1", PORT: "0" };
  const service = new TestProcess([process.execPath, "--input-type=module", "--eval", source], {
    cwd: root,
    env,
  });
  onTestFinished(() => service.kill());
  return service;
}

/** Waits until the service leads, and returns its registered instance. */
async function leadingInstance() {
  await eventually(() => observer.get("/schedule"));
  await using shop = await observer.discover("/services/shop");
  return await eventually(() => shop.pick());
}

it("on SIGTERM, the manual's service resigns, deregisters, and finishes its request", async () => {
  const service = start(patient);
  const { address, id } = await leadingInstance();
  const lock = await observer.lock("/locks/orders");
  const response = fetch(`http://${address}/7`);
  await eventually(async () => (await observer.who(lock.key)).waiters.length === 1);
  service.signal("SIGTERM");
  await eventually(async () => (await observer.leader("/elections/shop")) === undefined);
  await eventually(async () => (await observer.get(`/services/shop/${id}`)) === undefined);
  await lock.release();
  expect((await response).status).toBe(200);
  expect(await service.end()).toMatchObject({ code: 0, stderr: "" });
});

it("the manual's service shuts down during an outage", async () => {
  const service = start(printed);
  await leadingInstance();
  cluster.reachable = false;
  service.signal("SIGTERM");
  expect(await service.ended).toMatchObject({ code: 0 });
});

it("the manual's service shuts down while it waits for its first connection", async () => {
  cluster.reachable = false;
  const service = start(printed);
  await service.prints(/./);
  service.signal("SIGTERM");
  expect(await service.end()).toMatchObject({ code: 0, stderr: "" });
});

it("the manual's service resigns and exits with 1 when its registration has ended", async () => {
  const service = start(patient);
  const { id } = await leadingInstance();
  await observer.register("/services/shop", "127.0.0.1:1", { id });
  expect(await service.end()).toMatchObject({ code: 1, stderr: expect.stringContaining("FENCED") });
  expect(await observer.leader("/elections/shop")).toBeUndefined();
});
