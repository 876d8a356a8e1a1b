import { promises as dns, type LookupAddress } from "node:dns";
import { expect, it, vi } from "vitest";
import { eventually } from "../../../test/eventually.ts";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../test-support/steady-clock.ts";

steadyClock();

const { startNode, open } = scriptedCluster();
const loopback = [{ address: "127.0.0.1", family: 4 }];

function mockLookup() {
  const resolver: { lookup(name: string, options: { all: true }): Promise<LookupAddress[]> } = dns;
  return vi.spyOn(resolver, "lookup");
}

it("a slow DNS lookup is reported in the error, and its late result is used for the next connection", async () => {
  const endpoint = `slow.test:${(await startNode()).port}`;
  const pending: ((addresses: LookupAddress[]) => void)[] = [];
  mockLookup().mockImplementation(() => new Promise((resolve) => pending.push(resolve)));
  await expect(open(endpoint, { connectTimeoutMs: 1_500 })).rejects.toThrow("no response from DNS");
  expect(pending).toHaveLength(1);
  pending[0]?.(loopback);
  await new Promise((resolve) => setImmediate(resolve));
  expect((await open(endpoint)).state).toBe("connected");
});

it("reconnects to the last known address while the name server is down", async () => {
  const node = await startNode();
  const lookup = mockLookup().mockResolvedValue(loopback);
  const client = await open(`down.test:${node.port}`);
  lookup.mockRejectedValue(Object.assign(new Error("getaddrinfo EAI_AGAIN"), { code: "EAI_AGAIN" }));
  node.stop();
  await node.start();
  await eventually(() => lookup.mock.calls.length > 1);
  expect(await client.get("/a")).toBeUndefined();
});

it.each([true, false])("looks a name up again after a stale address (session: %s)", async (session) => {
  const node = await startNode();
  mockLookup()
    .mockResolvedValue(loopback)
    .mockResolvedValueOnce([{ address: "::1", family: 6 }]);
  const client = await open(`stale-${session}.test:${node.port}`, { session });
  expect(await client.get("/a")).toBeUndefined();
});
