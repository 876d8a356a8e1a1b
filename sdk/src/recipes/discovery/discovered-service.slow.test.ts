import { describe, expect, it, vi } from "vitest";
import { scriptedCluster } from "../../../test-support/scripted-cluster.ts";
import { steadyClock } from "../../../test-support/steady-clock.ts";
import { Entry } from "../../kv/entry.ts";
import type { DiscoveredService } from "./discovered-service.ts";

steadyClock();

const service = "/services/orders";
const { startNode, open } = scriptedCluster();

/** Resolves once the service satisfies the condition. */
async function seen(orders: DiscoveredService, condition: () => boolean): Promise<void> {
  if (condition()) return;
  await new Promise<void>((resolve) => {
    const stop = orders.onChange(() => {
      if (!condition()) return;
      stop();
      resolve();
    });
  });
}

const ids = (orders: DiscoveredService): string[] => orders.instances.map(({ id }) => id);

describe("a discovered service", () => {
  it("discovery lists the existing instances, and follows additions and removals", async () => {
    const node = await startNode();
    const [server, client] = [await open(node), await open(node)];
    await server.register(service, "b:80", { id: "b", metadata: { zone: "1" }, weight: 2 });
    await using orders = await client.discover(service);
    expect(orders.instances).toEqual([
      { id: "b", address: "b:80", metadata: { zone: "1" }, weight: 2, load: 0, status: "up" },
    ]);
    await using _a = await server.register(service, "a:80", { id: "a" });
    await seen(orders, () => orders.instances.length === 2);
    expect(ids(orders)).toEqual(["a", "b"]);
    await server.close();
    await seen(orders, () => orders.instances.length === 0);
    expect(orders.pick()).toBeUndefined();
  });

  it("decodes one instance for a change of one", async () => {
    const client = await open(await startNode());
    for (const id of ["a", "b"]) await client.put(`${service}/${id}`, `${id}:80`);
    await using orders = await client.discover(service);
    using decoded = vi.spyOn(Entry.prototype, "text");
    await client.put(`${service}/a`, "a:81");
    await seen(orders, () => orders.instances[0].address === "a:81");
    expect(decoded).toHaveBeenCalledOnce();
  });

  it("keepLastMs retains expired instances while none is up, but never one that left", async () => {
    const node = await startNode();
    const [client, closes, cutOff] = [await open(node), await open(node), await open(node)];
    const leaves = await client.register(service, "leaves:80");
    await closes.register(service, "closes:80");
    await client.put(`${service}/static`, "static:80");
    await cutOff.put(`${service}/lost`, "lost:80", { lease: "session" });
    await cutOff.put(`${service}/restarted`, "leaves:80", { lease: "session" });
    await cutOff.put(`${service}/sick`, '{"address":"sick:80","status":"down"}', { lease: "session" });
    const reader = await open(node, { session: false });
    await using orders = await reader.discover(service, { keepLastMs: 60_000 });
    const available = (): string[] => orders.available.map(({ address }) => address).sort();
    await cutOff.close();
    await seen(orders, () => orders.instances.length === 3);
    expect(available()).toEqual(["closes:80", "leaves:80", "static:80"]);
    await Promise.all([leaves.leave(), closes.close(), client.delete(`${service}/static`)]);
    await seen(orders, () => orders.instances.length === 0);
    expect([available(), orders.pick()?.id]).toEqual([["lost:80"], "lost"]);
    await client.close();
    await vi.advanceTimersByTimeAsync(60_000);
    expect(orders.pick()).toBeUndefined();
  });

  it("an instance of weight 0 is picked only while no other is up", async () => {
    const client = await open(await startNode());
    await client.register(service, "parked:80", { id: "parked", weight: 0 });
    const serving = await client.register(service, "serving:80", { id: "serving" });
    await using orders = await client.discover(service);
    expect([orders.pick()?.id, orders.pick()?.id]).toEqual(["serving", "serving"]);
    await serving.leave();
    await seen(orders, () => orders.instances.length === 1);
    expect(orders.pick()?.id).toBe("parked");
  });

  it("every strategy picks only instances that are up", async () => {
    const node = await startNode();
    const client = await open(node);
    await using orders = await client.discover(service);
    await using _up = await client.register(service, "up:80", { id: "up" });
    await using _sick = await client.register(service, "sick:80", { id: "sick", check: () => false });
    const drains = await client.register(service, "drains:80", { id: "drains", drainMs: 60_000 });
    void drains.leave();
    await seen(orders, () => orders.instances.some(({ status }) => status === "draining"));
    expect(ids(orders)).toEqual(["drains", "sick", "up"]);
    for (let n = 0; n < 10; n += 1) {
      expect(orders.pick()?.id).toBe("up");
      for (const strategy of ["random", "least-loaded"] as const)
        expect(orders.pick({ strategy })?.id).toBe("up");
      expect(orders.pick({ strategy: "rendezvous", key: `user-${n}` })?.id).toBe("up");
    }
  });

  it("skips an instance with a reported failure until it re-registers or no other is left", async () => {
    const node = await startNode();
    const client = await open(node);
    for (const id of ["1", "2"]) await client.put(`${service}/${id}`, `${id}:80`);
    await using orders = await client.discover(service);
    const picked = (): Set<string | undefined> => new Set([1, 2, 3, 4].map(() => orders.pick()?.id));
    const [one, two] = orders.instances;
    if (one === undefined || two === undefined) throw new Error("nobody is there");
    // Freeze the clock for the synchronous checks below.
    const now = vi.spyOn(performance, "now").mockReturnValue(performance.now() + 1_000_000);
    orders.reportFailure({ ...one, address: "where it was:80" });
    const atMostOnce = picked();
    orders.reportFailure(one);
    const withoutOne = picked();
    orders.reportFailure(two);
    const withoutAny = picked();
    now.mockRestore();
    expect([atMostOnce, withoutOne, withoutAny]).toEqual([
      new Set(["1", "2"]),
      new Set(["2"]),
      new Set(["1", "2"]),
    ]);
    expect(orders.instances).toHaveLength(2);
    // By the real clock, both instances stay ejected for a long time.
    await client.delete(`${service}/1`);
    await client.put(`${service}/1`, "1:81");
    await seen(orders, () => orders.instances.some(({ address }) => address === "1:81"));
    expect(picked()).toEqual(new Set(["1"]));
  });

  it("pick() requires a key for rendezvous, and rejects one for other strategies", async () => {
    await using orders = await (await open(await startNode())).discover(service);
    const refused = expect.objectContaining({ code: "INVALID_ARGUMENT" });
    expect(() => orders.pick({ key: "user-1" })).toThrow(refused);
    expect(() => orders.pick({ strategy: "rendezvous" })).toThrow(refused);
  });

  it("accepts a plain address as an instance, and ignores other keys", async () => {
    const node = await startNode();
    const values = { "/1": "10.0.0.7:80\n", "/1/notes": "x:80", "": "y:80", "/2": "", "/3": '{"weight":1}' };
    for (const [name, value] of Object.entries(values)) await node.store.put(`${service}${name}`, value);
    await using orders = await (await open(node)).discover(service);
    expect(orders.instances).toEqual([
      { id: "1", address: "10.0.0.7:80", metadata: {}, weight: 1, load: 0, status: "up" },
    ]);
  });

  it("discovery keeps the known instances during an outage, and signals when it ends", async () => {
    const node = await startNode();
    const client = await open(node);
    await client.put(`${service}/1`, "a:80");
    const orders = await client.discover(service);
    node.stop();
    expect(orders.pick()?.address).toBe("a:80");
    await node.start();
    await client.put(`${service}/2`, "b:80");
    await seen(orders, () => orders.instances.length === 2);
    await client.close();
    expect(orders.signal.aborted).toBe(true);
    expect(() => orders.pick()).toThrow(expect.objectContaining({ code: "CLOSED" }));
  });
});

it("gives a listener a new array for each change, which the application may keep or reorder", async () => {
  const client = await open(await startNode());
  for (const id of ["a", "c"]) await client.put(`${service}/${id}`, `${id}:80`);
  await using orders = await client.discover(service);
  const lists = [orders.instances.reverse()];
  orders.onChange((instances) => lists.push(instances));
  await client.put(`${service}/b`, "b:80");
  await client.put(`${service}/a`, "a:81");
  await seen(orders, () => lists.length === 3);
  expect(lists.map((list) => list.map(({ address }) => address).join())).toEqual([
    "c:80,a:80",
    "a:80,b:80,c:80",
    "a:81,b:80,c:80",
  ]);
});
