import { afterEach, expect, it, vi } from "vitest";
import { fakeCluster } from "../../test-support/fake-cluster.js";

const { startNode, open } = fakeCluster();

afterEach(() => {
  vi.useRealTimers();
});

it("the client works when the application's tests use fake timers", async () => {
  const client = await open(await startNode());
  vi.useFakeTimers();
  await client.put("/a", "1");
  expect((await client.get("/a"))?.text()).toBe("1");
  const lock = await client.lock("/l");
  await lock.release();
});
