import { afterEach, expect, it, vi } from "vitest";
import { fakeCluster, until } from "../../session/fake-cluster.test-server.js";
import type { LeaseThreadData } from "./lease-thread.js";
import { SharedLease } from "./shared-lease.js";

const { startNode, open } = fakeCluster();

afterEach(() => {
  vi.useRealTimers();
});

it("makes its first keepalive, which is slow, before it is needed", async () => {
  const node = await startNode();
  const ttlMs = 3_600_000;
  const { id } = await (await open(node)).grantLease(ttlMs);
  const lease = new SharedLease();
  lease.extend(performance.now() + 0.9 * ttlMs);
  lease.lookAfter();
  const beforeMs = lease.validUntilMs;
  const workerData: LeaseThreadData = {
    memory: lease.memory,
    leaseId: id,
    secret: "",
    ttlMs,
    busyForMs: ttlMs,
    endpoints: [node.endpoint],
    history: "",
    tls: undefined,
    token: undefined,
  };
  vi.doMock("node:worker_threads", () => ({ parentPort: null, workerData }));
  // Its timer would outlive the test.
  vi.useFakeTimers({ toFake: ["setInterval"] });
  await import("./lease-thread-worker.js");
  await until(() => lease.validUntilMs > beforeMs);
  expect(lease.validUntilMs - beforeMs).toBeGreaterThan(0.05 * ttlMs);
});
