import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { cli } from "./cli-run.ts";

/** Nothing listens on these ports, as if the endpoints were meant for another network. */
const elsewhere = (name) => ["--client-advertise", `127.0.0.1:${name.slice(1)}`];

it("status, doctor and member check learn about the other members from the node that they reach", async () => {
  await using cluster = await LocalCluster.start({ flags: elsewhere });
  const leader = await cluster.waitForLeader();
  const [own, other] = [(leader + 1) % 3, (leader + 2) % 3];
  const run = (...args) => cli(args, { endpoints: [cluster.endpoints[own]] });
  const json = async (command) => JSON.parse((await run(command, "-o", "json")).stdout);
  const { version } = await cluster.answer(own);

  expect(await run("member", "check", "--voters", "3", "--wait", "1m")).toMatchObject({ code: 0 });
  const { nodes } = await json("status");
  expect(nodes).toMatchObject([1, 2, 3].map((n) => ({ name: `n${n}`, version, problem: null })));
  expect(nodes[leader].role).toBe("leader");
  expect(await run("status")).toMatchObject({
    code: 0,
    stderr: "",
    stdout: expect.stringContaining("VERSION"),
  });
  const reachability = (await json("doctor")).findings.filter(({ check }) =>
    /reachable|margin|leader/.test(check),
  );
  expect(reachability.map(({ severity }) => severity)).toEqual(["note", "note"]);

  await cluster.kill(other);
  const { name } = cluster.node(other);
  expect(await run("member", "check", cluster.node(own).name)).toMatchObject({ code: 1 });
  expect((await json("doctor")).findings).toContainEqual(
    expect.objectContaining({
      severity: "wrong",
      node: name,
      problem: expect.stringContaining(`does not respond at ${cluster.peerAddress(other)}`),
    }),
  );
});

it("doctor and member check object if a node runs, but does not respond at an endpoint that was given", async () => {
  await using cluster = await LocalCluster.start({ flags: (name) => (name === "n3" ? elsewhere(name) : []) });
  const endpoints = [cluster.endpoints[0], "127.0.0.1:3"];
  expect(await cli(["member", "check", "n1"], { endpoints })).toMatchObject({
    code: 1,
    stdout: expect.stringContaining("n3: it does not respond at 127.0.0.1:3"),
  });
  const { code, stdout } = await cli(["doctor"], { endpoints });
  expect([code, stdout]).toEqual([
    1,
    expect.stringMatching(/warning +n3: it runs, but does not respond here/),
  ]);
});

it("a survey has reports and state hashes only for an administrator", async () => {
  await using cluster = await LocalCluster.start();
  await using open = await cluster.connect();
  await using root = await cluster.connect(await open.auth.enable().then(({ token }) => ({ token })));
  await root.auth.setUser("shop", []);
  await using shop = await cluster.connect({ token: (await root.auth.createToken("shop")).secret });
  const secretsFor = (client) =>
    eventually(async () => {
      const members = await client.survey(undefined, { detailed: true });
      if (members.some(({ status }) => status === undefined)) return undefined;
      return members.flatMap(({ status, report }) => [status.stateHash !== "", report !== undefined]);
    }, "all members to respond");
  expect(await secretsFor(root)).toEqual(Array(6).fill(true));
  expect(await secretsFor(shop)).toEqual(Array(6).fill(false));
});
