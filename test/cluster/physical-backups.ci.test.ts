import { readdirSync } from "node:fs";
import { afterAll, afterEach, beforeAll, beforeEach, expect, it } from "vitest";
import {
  Cancelled,
  Closed,
  connect,
  DeadlineExceeded,
  PermissionDenied,
  type Quorate,
  type SnapshotPiece,
  Unavailable,
} from "#sdk";
import { startCluster } from "#testing";
import { eventually, withGrowingTimeout } from "../eventually.ts";
import { LocalCluster } from "./local-cluster.ts";
import { longClientTimeouts } from "./long-timeouts.ts";
import { PeerProxy } from "./peer-proxy.ts";

/** Large enough to fill all buffers between a node and a client that does not read. */
const MEGABYTES = 30;

let cluster: LocalCluster;
let client: Quorate;

const hasCopy = (): boolean =>
  readdirSync(cluster.node(0).dataDir).some((name) => name.startsWith("backup.db"));

async function begun(
  ...options: Parameters<Quorate["saveSnapshot"]>
): Promise<AsyncIterableIterator<SnapshotPiece>> {
  const pieces = client.saveSnapshot(...options);
  await pieces.next();
  expect(hasCopy()).toBe(true);
  return pieces;
}

async function bytesOf(pieces: AsyncIterable<SnapshotPiece>): Promise<number> {
  let bytes = 0;
  for await (const { data } of pieces) bytes += data.length;
  return bytes;
}

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  await using writer = await cluster.connect();
  for (let i = 0; i < MEGABYTES; i++) await writer.put(`/large/${i}`, new Uint8Array(1_000_000));
});
beforeEach(async () => {
  client = await cluster.connect({ session: false });
});
/** Less than the node's stalled-reader timeout, which would also remove the snapshot's temporary copy. */
const REMOVAL_MS_MAX = 30_000;

afterEach(async () => {
  await eventually(() => !hasCopy(), "the copy to be removed", REMOVAL_MS_MAX);
  await client.close();
});
afterAll(() => cluster?.[Symbol.asyncDispose]());

it("a snapshot waits for a slow reader, while the node serves writes but rejects a second snapshot", async () => {
  const pieces = await begun();
  await client.put("/meanwhile", "x");
  await withGrowingTimeout((timeoutMs) =>
    expect(client.saveSnapshot({ timeoutMs }).next()).rejects.toThrow("already sending"),
  );
  expect(await bytesOf(pieces)).toBeGreaterThan(MEGABYTES * 1_000_000);
});

it("a snapshot is cancelled when the reader leaves its loop", async () => {
  await (await begun()).return?.();
});

it("a snapshot is cancelled when its signal is aborted", async () => {
  const stop = new AbortController();
  const pieces = await begun({ signal: stop.signal });
  stop.abort();
  await expect(bytesOf(pieces)).rejects.toThrow(Cancelled);
});

it("a snapshot is cancelled when the client is closed", async () => {
  const pieces = await begun();
  await client.close();
  await expect(bytesOf(pieces)).rejects.toThrow(Closed);
});

it("a snapshot times out when the node stops responding", async () => {
  using proxy = await PeerProxy.start(cluster.node(0).clientPort);
  await client.close();
  client = await connect(`127.0.0.1:${proxy.port}`, {
    ...longClientTimeouts,
    session: false,
    followLeader: false,
  });
  let pieces: AsyncIterable<SnapshotPiece>;
  await withGrowingTimeout(async (timeoutMs) => {
    pieces = await begun({ timeoutMs });
  });
  proxy.freeze();
  await expect(bytesOf(pieces)).rejects.toThrow(DeadlineExceeded);
});

it.each(["kill", "shutDown"] as const)(
  "a snapshot fails when the node ends by %s, and leaves no copy after the restart",
  async (end) => {
    const pieces = await begun();
    await cluster[end](0);
    await expect(bytesOf(pieces)).rejects.toThrow(Unavailable);
    cluster.launch(0);
    await cluster.waitForLeader();
  },
);

it("a snapshot of an open cluster requires its administrator, and lacks compacted users", async () => {
  await using own = await LocalCluster.start({ nodes: 1 });
  await using anyone = await own.connect({ session: false });
  await anyone.auth.setUser("former", []);
  await anyone.auth.setPassword("former", "a password that is used elsewhere");
  await anyone.auth.deleteUser("former");
  await anyone.auth.setRole("admins", { administrator: true });
  await anyone.auth.setUser("ann", ["admins"]);
  await expect(bytesOf(anyone.saveSnapshot())).rejects.toThrow(PermissionDenied);

  await own.shutDown(0);
  own.launch(0);
  await own.waitForLeader();
  await expect(bytesOf(anyone.saveSnapshot())).rejects.toThrow(PermissionDenied);

  await anyone.auth.deleteUser("ann");
  // This compacts all earlier revisions.
  await anyone.raiseRevision(1_000);
  const pieces: Uint8Array[] = [];
  for await (const { data } of anyone.saveSnapshot()) pieces.push(data);
  expect(Buffer.concat(pieces).includes("former")).toBe(false);
});

it("an in-memory server rejects snapshot requests", async () => {
  await using inMemory = await startCluster();
  await using other = await connect(inMemory.endpoints, { session: false });
  await expect(other.saveSnapshot().next()).rejects.toMatchObject({
    code: "INVALID_ARGUMENT",
    message: expect.stringContaining("keeps its state in memory"),
  });
});

it("a snapshot is rejected if the copy would leave too little disk space", async () => {
  await cluster.shutDown(0);
  cluster.launch(0, ["--disk-space-min-bytes", String(2 ** 50)]);
  await cluster.waitForLeader();
  await withGrowingTimeout((timeoutMs) =>
    expect(client.saveSnapshot({ timeoutMs }).next()).rejects.toThrow("free disk space"),
  );
});
