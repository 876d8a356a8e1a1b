import { expect, it } from "vitest";
import { Overloaded, type Quorate } from "#sdk";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

/** Keeps the given number of puts in flight until stopped, and collects their errors. */
function flood(client: Quorate, path: string, inFlight: number, errors: unknown[]): () => Promise<void> {
  let isOver = false;
  const lanes = Array.from({ length: inFlight }, async (_, lane) => {
    while (!isOver) {
      await client.put(`${path}/${lane}`, "flood", { timeoutMs: 300 }).catch((error) => errors.push(error));
    }
  });
  return async () => {
    isOver = true;
    await Promise.all(lanes);
  };
}

it("a user who floods a node is throttled, while other users are served", async () => {
  const flags = ["--user-requests-per-second-max", "1000", "--user-requests-in-flight-max", "500"];
  await using cluster = await LocalCluster.start({ nodes: 1, flags });
  await using anybody = await cluster.connect({ session: false });
  await using root = await cluster.connect({ token: (await anybody.auth.enable()).token });
  const clientOf = async (name: string): Promise<Quorate> => {
    await root.auth.setUser(name, ["administrator"], name === "slow" ? { requestsPerSecondMax: 5 } : {});
    return await cluster.connect({ token: (await root.auth.createToken(name)).secret });
  };
  await using greedy = await clientOf("greedy");
  await using also = await clientOf("greedy");
  await using modest = await clientOf("modest");
  const errors: unknown[] = [];
  const ends = [flood(greedy, "/greedy", 600, errors), flood(also, "/also", 600, errors)];

  // Each request succeeds without throttling, since this user is far below the limits.
  for (let i = 0; i < 8; i += 1) {
    await modest.put(`/modest/${i}`, "1");
    expect((await modest.get(`/modest/${i}`))?.text()).toBe("1");
  }
  const told = await eventually(() => errors.find((error) => error instanceof Overloaded)).finally(() =>
    Promise.all(ends.map((end) => end())),
  );
  expect(told).toMatchObject({
    message: expect.stringMatching(/greedy has reached the limit of (1000|500) requests/),
  });
  expect(errors.every((error) => !/modest/.test(String(error)))).toBe(true);

  // A burst above the user's share eventually completes.
  await using slow = await clientOf("slow");
  await Promise.all(Array.from({ length: 12 }, (_, i) => slow.put(`/slow/${i}`, "1", { timeoutMs: 30_000 })));
  await using single = await cluster.connect({
    session: false,
    followLeader: false,
    token: (await root.auth.createToken("slow")).secret,
  });
  await Promise.all(Array.from({ length: 12 }, (_, i) => single.get(`/slow/${i}`, { timeoutMs: 30_000 })));
  const metrics = await (await fetch(`http://127.0.0.1:${cluster.node(0).httpPort}/metrics`)).text();
  expect(metrics).toMatch(/quorate_requests_over_share_total\{bound="rate"\} [1-9]/);
});
