import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { Cluster } from "../cluster/cluster.ts";
import { Network } from "../cluster/network.ts";
import { seededRandom } from "../random/seeded-random.ts";
import { drop } from "./drop.ts";

/** A seed for which the nemesis resets connections. */
const SEED = 7;

let network: Network;
beforeEach(async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  const ports = new Map([
    ["n1", 1],
    ["n2", 2],
  ]);
  network = await Network.open(ports, ports);
});
afterEach(() => {
  network.close();
  vi.useRealTimers();
});

test("the number of connection resets does not affect later random choices", async () => {
  const names = ["n1", "n2"];
  const cluster: Cluster = Object.create(Cluster.prototype, {
    names: { value: names },
    network: { value: network },
  });
  const drawnAfter = async (ms: number): Promise<number> => {
    const random = seededRandom(SEED);
    const fault = await drop.strike(cluster, random);
    expect(fault?.description).toBe("reset random connections");
    vi.advanceTimersByTime(ms);
    await fault?.heal();
    return random.next();
  };
  expect(await drawnAfter(5_000)).toBe(await drawnAfter(0));
});
