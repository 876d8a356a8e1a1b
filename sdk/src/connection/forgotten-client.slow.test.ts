import { expect, it, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { FakeLink } from "../../test-support/fake-link.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";

const { startNode, open } = scriptedCluster();
const IDLE_MS = 30 * 60_000;

it("a client without a session closes its connection after 30 idle minutes, and dials again", async () => {
  const link = await FakeLink.to(await startNode());
  const timers = vi.spyOn(globalThis, "setTimeout");
  const client = await open(link.endpoint, { followLeader: false, session: false });
  await client.get("/a");
  await new Promise(setImmediate);
  // Fake timers would also expire the HTTP/2 ping, which closes the connection too.
  const due = timers.mock.calls.filter(([, delayMs]) => delayMs === IDLE_MS);
  expect(due).toHaveLength(1);
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.now() + IDLE_MS);
  for (const [callback] of due) callback();
  clock.mockRestore();
  await eventually(() => link.closed === 1);
  await expect(client.put("/a", "1")).resolves.toHaveProperty("revision");
});
