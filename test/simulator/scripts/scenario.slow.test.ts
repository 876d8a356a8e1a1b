import { expect, it } from "vitest";
import { scenario } from "./scenario.ts";

async function failover({ cluster, connect }) {
  const client = await connect();
  const lock = await client.lock("/lock");
  cluster.freeze(cluster.leader);
  await client.put("/a", "1", { fence: lock });
  await lock.release();
}

it("a script's trace depends on its seed, and not on the real time that passes", async () => {
  const stalling = (scene) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 50);
    return failover(scene);
  };
  const trace = await scenario(failover);
  console.info(`trace ${trace}`);
  expect(await scenario(stalling)).toBe(trace);
  expect(await scenario(failover, { seed: 2 })).not.toBe(trace);
});

it.each([
  [
    "a condition that never holds",
    ({ until }) => until(() => false, 100),
    "expected within 100 ms: () => false",
  ],
  [
    "a condition that holds too late",
    ({ until, advance }) => until(() => advance(200).then(() => true), 100),
    "within",
  ],
  ["something that is not part of its scene", () => new Promise(() => undefined), "the script still waits"],
])("a script fails if it waits for %s", async (_, script, message) => {
  await expect(scenario(script, { nodes: 1 })).rejects.toThrow(message);
});

it("a node with little CPU time serves requests at the rate that their cost allows", () =>
  scenario(
    async ({ cluster, connect, now }) => {
      const client = await connect({ session: false });
      const durationMs = async () => {
        const beganMs = now();
        await Promise.all(Array.from({ length: 50 }, () => client.status()));
        return now() - beganMs;
      };
      await durationMs();
      expect(await durationMs()).toBeLessThan(10);
      cluster.limitCpu(0.1);
      // Each call is a stream and a request, of about 1 ms together.
      expect(await durationMs()).toBeGreaterThan(450);
    },
    { nodes: 1 },
  ));
