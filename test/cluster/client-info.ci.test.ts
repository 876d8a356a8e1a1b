import { expect, it } from "vitest";
import { LocalCluster } from "./local-cluster.ts";

it("a session's process info is truncated, survives a restart, and is visible to its user and administrators", async () => {
  await using cluster = await LocalCluster.start({ nodes: 1 });
  const { token } = await cluster.connect({ session: false }).then(async (anonymous) => {
    await using _closed = anonymous;
    return await anonymous.auth.enable();
  });
  const applicationName = `a\u001bb${"c".repeat(500)}`;
  await using root = await cluster.connect({
    token,
    applicationName,
    sessionTtlMs: 120_000,
    requestTimeoutMs: 60_000,
  });
  const { sessionId } = root;
  await root.auth.setUser("other", []);
  const { secret } = await root.auth.createToken("other");
  // A graceful shutdown writes the state to disk in snapshot format.
  await cluster.shutDown(0);
  cluster.launch(0);
  await cluster.waitForLeader();
  const { client } = (await root.leaseStatus(sessionId)) ?? {};
  expect(client).toMatchObject({ application: `a?b${"c".repeat(125)}`, pid: process.pid });
  await using other = await cluster.connect({ token: secret, session: false });
  await expect(other.leaseStatus(sessionId)).rejects.toMatchObject({ code: "PERMISSION_DENIED" });
});
