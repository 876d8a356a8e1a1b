import { afterEach, expect, it, vi } from "vitest";
import { connect } from "#sdk";
import { startCluster } from "#testing";

afterEach(() => {
  vi.useRealTimers();
});

it("the client works when the application's tests use fake timers", async () => {
  // The servers of `quorate/testing` keep their real timers.
  await using cluster = await startCluster();
  await using client = await connect(cluster.endpoints);
  vi.useFakeTimers();
  await client.put("/a", "1");
  expect((await client.get("/a"))?.text()).toBe("1");
  const lock = await client.lock("/l");
  await lock.release();
});
