import { describe, expect, it } from "vitest";
import { scenario } from "../simulator/scripts/scenario.ts";
import { faults, runStorm, slowCoresFor, slowerCoresFor, startHolders } from "./storm.ts";

// Reconnect storms on nodes, or a proxy, that are short of CPU time. test/simulator/README.md has some of the
// counts that these tests print.

const SLOW_PROXY_CORES = 0.15;

const storms = Object.keys(faults).flatMap((fault) =>
  ["direct", "proxyPorts"].flatMap((path) => [true, false].map((session) => ({ fault, path, session }))),
);

describe.each(storms)("after $fault, on the path $path, with session: $session", (storm) => {
  it("slow nodes get at most three times the requests of fast ones, and slower ones serve all in the end", async () => {
    const fast = await runStorm(storm, 1);
    const slow = await runStorm(storm, slowCoresFor(fast));
    const slower = await runStorm(storm, slowerCoresFor(fast));
    console.info(JSON.stringify({ ...storm, cores: slowCoresFor(fast), fast, slow, slower }));
    expect(fast).toMatchObject({ unserved: 0, lost: 0 });
    expect(slow.requests).toBeLessThanOrEqual(3 * fast.requests);
    expect([slow.unserved, slower.unserved]).toEqual([0, 0]);
  });
});

it.each(["balancer", "twoBalancers"])("a hung node costs no lock of a fleet behind the TCP path %s", (path) =>
  scenario(async (scene) => {
    const fleet = await startHolders(scene, { path, session: true, followLeader: false });
    for (const name of scene.cluster.names) {
      const thaw = scene.cluster.freeze(name);
      await scene.advance(15_000);
      thaw();
      await scene.advance(5_000);
    }
    expect(fleet.filter(({ held }) => held.signal.aborted)).toHaveLength(0);
  }),
);

it("two nodes that hang in turn behind a busy proxy cost no lock", () =>
  scenario(async (scene) => {
    const { cluster, advance, proxy } = scene;
    const fleet = await startHolders(scene, { path: "proxyPorts", session: true, followLeader: false });
    for (const { client, key } of fleet) {
      void client.run(async (quorate, sleep) => {
        for (;;) {
          await sleep(client.process.random.between(1_000, 3_000));
          await quorate.put(key, "").catch(() => undefined);
        }
      });
    }
    proxy().process.cores = SLOW_PROXY_CORES;
    await advance(10_000);
    for (const name of cluster.names.slice(0, 2)) {
      const thaw = cluster.freeze(name);
      await advance(8_000);
      thaw();
      await advance(6_000);
    }
    expect(fleet.filter(({ held }) => held.signal.aborted)).toHaveLength(0);
  }));
