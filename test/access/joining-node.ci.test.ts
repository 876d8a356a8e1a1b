import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { PeerProxy } from "../cluster/peer-proxy.ts";
import { eventually, WAIT_TIMEOUT_MS } from "../eventually.ts";
import { admittedCalls } from "./every-call.test-support.ts";
import { openCalls } from "./open-calls.ts";

const portsOf = (cluster, index) => ({
  client: cluster.endpoints[index],
  etcd: cluster.etcdEndpoint(index),
  http: `127.0.0.1:${cluster.node(index).httpPort}`,
});

it.each(["without", "with"])(
  "a node that waits for its snapshot admits no more than its cluster, %s root's revoked token in its file",
  async (withFile) => {
    const flags = ["--log-entries-kept", "100"];
    await using cluster = await LocalCluster.start({ nodes: 1, etcd: true, defaultTimeouts: true, flags });
    const patient = { session: false, requestTimeoutMs: WAIT_TIMEOUT_MS };
    await using anybody = await cluster.connect(patient);
    const { token: secret } = await anybody.auth.enable("root");
    await using first = await cluster.connect({ ...patient, token: secret });
    const { tokenId } = await first.auth.whoAmI();
    const { secret: current } = await first.auth.createToken("root");
    await using root = await cluster.connect({ ...patient, token: current });
    await root.auth.deleteToken(tokenId);
    for (let at = 0; at < 300; at++) await root.put(`/orders/${at}`, randomBytes(2_000));
    await eventually(async () => (await cluster.answer(0)).logFirstIndex > 50, "the log to be trimmed");
    const { clusterId } = await cluster.answer(0);
    const callers = [undefined, { secret, clusterId }];

    // The link carries heartbeats and forwarded calls, but no snapshot.
    const added = await cluster.newNode();
    using link = await PeerProxy.start(cluster.node(added).peerPort);
    link.narrow(8_000);
    await root.addMember("n2", `127.0.0.1:${link.port}`);
    const file = join(cluster.dir, "root-token");
    writeFileSync(file, secret);
    cluster.launch(added, withFile === "with" ? ["--root-token-file", file] : []);
    await eventually(async () => (await cluster.answer(added)).leaderId, "the new node to hear the leader");
    expect(await cluster.answer(added)).toMatchObject({ keyCount: 0, stateHash: "" });

    const sweep = (index) => Promise.all(callers.map((each) => admittedCalls(portsOf(cluster, index), each)));
    const expectOnlyOpenCalls = (found) =>
      expect(found.flat().filter((call) => !openCalls.includes(call))).toEqual([]);
    expect(await sweep(0)).toEqual(callers.map(() => openCalls));
    expectOnlyOpenCalls(await sweep(added));
    expect((await cluster.answer(added)).keyCount).toBe(0);

    // The calls that wait while the snapshot arrives are judged by its users.
    link.open();
    await eventually(async () => {
      const { keyCount } = await cluster.answer(added);
      const found = await sweep(added);
      expectOnlyOpenCalls(found);
      return keyCount > 0 && found[0].length === openCalls.length;
    }, "the new node to catch up");
    const me = await fetch(`http://${portsOf(cluster, added).http}/console/api/survey`, {
      method: "POST",
      headers: {
        "x-quorate-console": "1",
        "content-type": "application/json",
        cookie: `quorate-${clusterId}=${current}`,
      },
      body: "{}",
    });
    expect(me.status, "a valid token in the same cookie").toBe(200);
  },
);
