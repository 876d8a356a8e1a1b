import { randomBytes } from "node:crypto";
import { request } from "node:http";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { pino } from "pino";
import { expect, it, onTestFinished } from "vitest";
import { PAGE_HEADER } from "../../server/src/api/console/guard.ts";
import { requestedBackups } from "../../server/src/backup/requested-backup.ts";
import type { Node } from "../../server/src/node/node.ts";
import { readOptions } from "../../server/src/options/read-options.ts";
import { startServer } from "../../server/src/server.ts";
import { diskStorage } from "../../server/src/storage/disk-storage.ts";
import { EtcdClient } from "../etcd/etcd-client.ts";
import { eventually } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";

setFlagsFromString("--expose-gc");
const collectGarbage = runInNewContext("gc");

const base64 = (text: string) => Buffer.from(text).toString("base64");
const ignore = () => undefined;

/** Opens a call of each kind at a node, and leaves it open, waiting or unread until the test ends. */
async function openCalls(cluster: LocalCluster, index: number, token: string): Promise<void> {
  const client = await cluster.connectTo(index, { token });
  const etcd = new EtcdClient(cluster.etcdEndpoint(index)).withToken(token);
  onTestFinished(async () => {
    etcd.close();
    await client.close();
  });
  await client.list("/small");
  await client.cache("/small");
  await client.lock("/held");
  client.lock("/contended").catch(ignore);
  await client.watch("/large", { recursive: true, fromRevision: 1 })[Symbol.asyncIterator]().next();
  await client.saveSnapshot().next();

  const watch = etcd.watch();
  watch.send({ case: "createRequest", value: { key: Buffer.from("/quiet") } });
  await watch.until((responses) => responses.length > 0);
  const [first, second] = [
    await etcd.call("leaseGrant", { TTL: 600n }),
    await etcd.call("leaseGrant", { TTL: 600n }),
  ];
  await etcd.call("campaign", { name: Buffer.from("election"), lease: first.ID });
  etcd.call("campaign", { name: Buffer.from("election"), lease: second.ID }).catch(ignore);

  const large = { key: base64("/large/"), range_end: base64("/large0") };
  const unread = {
    "kv/range": large,
    "kv/txn": { success: [{ request_range: large }] },
    "maintenance/snapshot": {},
    "election/observe": { name: base64("election") },
    "lease/keepalive": { ID: String(first.ID) },
    watch: { create_request: { ...large, start_revision: 1, prev_kv: true } },
  };
  for (const [path, body] of Object.entries(unread)) {
    const url = `http://${cluster.etcdEndpoint(index)}/v3/${path}`;
    const call = request(url, { method: "POST", headers: { authorization: token } }).on("error", ignore);
    onTestFinished(() => void call.destroy());
    call.write(JSON.stringify(body));
    if (path.startsWith("kv/")) call.end();
    expect(await new Promise((resolve) => call.on("response", resolve))).toHaveProperty("statusCode", 200);
  }

  const http = `http://127.0.0.1:${cluster.node(index).httpPort}`;
  const headers = { "content-type": "application/json", [PAGE_HEADER]: "1" };
  const signIn = await fetch(`${http}/console/api/sign-in`, {
    method: "POST",
    headers,
    body: JSON.stringify({ token }),
  });
  expect(signIn.status, await signIn.text()).toBe(200);

  // This read takes several turns, so it is usually suspended.
  const small = { key: Buffer.from("/small/"), rangeEnd: Buffer.from("/small0"), serializable: true };
  const repeat = async (read: () => Promise<unknown>) => {
    for (;;) await read();
  };
  repeat(() => etcd.call("range", { ...small, minModRevision: 1_000_000n })).catch(ignore);
}

it("a serving node can free its old state before it loads a snapshot", async () => {
  const flags = ["--log-bytes-kept", "1048576"];
  const cluster = await LocalCluster.start({ nodes: 1, etcd: true, flags });
  onTestFinished(() => cluster[Symbol.asyncDispose]());
  await using anybody = await cluster.connect({ session: false });
  const index = await cluster.newNode();
  await anybody.addMember("n2", cluster.peerAddress(index));

  let node: Node;
  let oldState: WeakRef<object>[] = [];
  let retained: string[] | undefined;
  const heap = {
    freeBytes: 0,
    collect() {
      collectGarbage();
      retained = oldState.flatMap((part) => part.deref()?.constructor.name ?? []);
    },
  };
  const backUp = (started: Node) => {
    node = started;
  };
  const options = await readOptions(cluster.flags(index), {});
  const server = await startServer(options, pino({ level: "silent" }), expect.unreachable, diskStorage, {
    heap,
    backUp,
  });
  onTestFinished(() => server.stop());
  await cluster.waitForMembers();

  const { token } = await anybody.auth.enable();
  await using writer = await cluster.connectTo(0, { token });
  for (let key = 0; key < 10; key++) await writer.put(`/large/${key}`, randomBytes(1_000_000));
  await Promise.all(Array.from({ length: 4_000 }, (_, key) => writer.put(`/small/${key}`, "")));
  await writer.lock("/contended");
  const { appliedIndex } = await writer.status();
  await eventually(() => node.status.appliedIndex >= appliedIndex, "the member to catch up");
  await openCalls(cluster, index, token);
  // Buffers may hold a whole download, so this backup is paused directly.
  const backup = (await requestedBackups(node)("", ignore)).lines[Symbol.asyncIterator]();
  for (let piece = 0; piece < 4; piece++) await backup.next();

  let dropsEntries = false;
  const { peerCalls } = node;
  const receive = peerCalls.receive.bind(peerCalls);
  peerCalls.receive = (from, messages) =>
    receive(
      from,
      messages.filter(({ message }) => !dropsEntries || message.case !== "appendEntries"),
    );
  // The second round replaces a state that came from a snapshot itself.
  for (let round = 0; round < 2; round++) {
    oldState = partsOfState(node);
    retained = undefined;
    dropsEntries = true;
    for (let entry = 0; entry < 3; entry++) await writer.put("/busy", randomBytes(1_000_000));
    await eventually(async () => (await writer.status()).logFirstIndex > node.status.lastIndex + 1, "a cut");
    dropsEntries = false;
    expect(await eventually(() => retained, "a snapshot")).toEqual([]);
  }
  expect((await backup.next()).done).toBe(false);
});

function partsOfState({ machine }: Node): WeakRef<object>[] {
  return [machine, machine.auth, machine.leaseAliases, machine.changeLog].map((part) => new WeakRef(part));
}
