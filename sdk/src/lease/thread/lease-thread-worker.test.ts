import { MessageChannel } from "node:worker_threads";
import { afterEach, expect, it, onTestFinished, vi } from "vitest";
import { eventually } from "../../../../test/eventually.ts";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import type { LeaseThreadData, LeaseThreadMessage } from "./lease-thread.ts";
import { SharedLease } from "./shared-lease.ts";

const { startNode, open } = scriptedCluster();

afterEach(() => {
  vi.useRealTimers();
});

it("the lease thread sends its slow first keepalive early, regardless of its clock offset", async () => {
  const node = await startNode();
  const ttlMs = 3_600_000;
  const { id } = await (await open(node)).grantLease(ttlMs);
  const lease = new SharedLease();
  // Simulate Bun and Deno, where the main thread's clock starts earlier than a worker's.
  const clockMs = (): number => performance.now() + 0.5 * ttlMs;
  lease.extend(clockMs() + 0.9 * ttlMs);
  lease.markResponsive();
  const beforeMs = lease.validUntilMs;
  const workerData: LeaseThreadData = {
    memory: lease.memory,
    leaseId: id,
    secret: "",
    ttlMs,
    busyForMs: ttlMs,
    given: [node.endpoint],
    learnsEndpoints: true,
    members: [],
    history: "",
    tls: undefined,
    token: undefined,
    // The thread was slow to start.
    clockMs: clockMs() - 0.2 * ttlMs,
  };
  const { port1: worker, port2: parentPort } = new MessageChannel();
  onTestFinished(() => worker.close());
  worker.on("message", (message: LeaseThreadMessage) => {
    if (message === "clock") worker.postMessage({ clockMs: clockMs() });
  });
  vi.doMock("node:worker_threads", () => ({ parentPort, workerData }));
  // Fake setInterval, because the worker's polling timer would outlive the test.
  vi.useFakeTimers({ toFake: ["setInterval"] });
  await import("./lease-thread-worker.ts");
  await eventually(() => lease.validUntilMs > beforeMs);
  expect(lease.validUntilMs - beforeMs).toBeGreaterThan(0.05 * ttlMs);
  expect(lease.validUntilMs).toBeLessThanOrEqual(clockMs() + ttlMs);
});
