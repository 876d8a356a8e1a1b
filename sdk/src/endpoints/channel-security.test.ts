import { expect, it } from "vitest";
import { scriptedCluster } from "../../test-support/scripted-cluster.ts";
import { channelSecurity } from "./channel-security.ts";
import { EndpointPool } from "./endpoint-pool.ts";

const { startNode, open } = scriptedCluster();

/** An endpoint that leads to the node, but is not a loopback address. */
const remote = ({ port }) => `0.0.0.0:${port}`;
const refusal = { code: "INVALID_ARGUMENT", message: expect.stringContaining("`tls: false`") };

it.each([{ token: "secret" }, { token: () => "secret" }, { user: "ann", password: "secret" }])(
  "does not connect to another machine without TLS with %o",
  async (credentials) => {
    const node = await startNode();
    await expect(open([node.endpoint, remote(node)], credentials)).rejects.toMatchObject(refusal);
    await expect(open(remote(node), { ...credentials, session: false })).rejects.toMatchObject(refusal);
    expect(node.requests).toEqual([]);
  },
);

it("sends a token in plaintext to this machine, and elsewhere if TLS is turned off", async () => {
  const node = await startNode();
  await (await open(node, { token: "secret" })).put("/a", "1");
  await (await open(remote(node), { token: "secret", tls: false })).put("/a", "2");
  expect(node.operations).toHaveLength(2);
});

it("rejects the calls with a secret of a client without credentials, and serves the others", async () => {
  const node = await startNode();
  const { auth } = await open(remote(node));
  await auth.whoAmI();
  await expect(auth.login("ann", "password")).rejects.toMatchObject(refusal);
  await expect(auth.setPassword("ann", "password")).rejects.toMatchObject(refusal);
  await expect(auth.createToken("ann")).rejects.toMatchObject(refusal);
  await expect(auth.enable()).rejects.toMatchObject(refusal);
});

it("sends a password only to those of its endpoints that are on this machine", async () => {
  const [near, far] = [await startNode(), await startNode()];
  const { auth } = await open([near.endpoint, remote(far)], { session: false });
  near.stop();
  const error = await auth.login("ann", "password", { timeoutMs: 300 }).catch((caught) => caught);
  expect(error.message).toMatch(/gave up/);
  expect(error.message).not.toContain(remote(far));
});

it("does not send a token to a member on another machine", async () => {
  const node = await startNode();
  const client = await open(node, { token: "secret" });
  await expect(client.status(remote(node), { timeoutMs: 1_000 })).rejects.toThrow("without TLS");
  const security = channelSecurity(undefined, { token: () => "secret" });
  const pool = new EndpointPool([node.endpoint], Math.random, true, undefined, security);
  pool.learnMembers([remote(node), "localhost:7410"]);
  expect(pool.endpoints).toEqual([node.endpoint, "localhost:7410"]);
});
