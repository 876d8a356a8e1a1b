import { connect } from "@quorate/sdk";
import { LocalCluster } from "../../cluster/local-cluster.js";
import { PeerProxy } from "../../cluster/peer-proxy.js";
import { eventually } from "../../eventually.js";
import { forEach } from "../load/loop.js";
import { inDigits, median } from "../statistics.js";
import { table } from "../table.js";
import { launched } from "../trials/growth.js";

/** One-way network delays in milliseconds, ranging from regional to intercontinental. */
const DELAYS_MS = [25, 50, 100, 200];
/** Value sizes in bytes, by their label in the table. */
const SIZES = { "1 kB": 1_000, "100 kB": 100_000, "1 MB": 1_000_000 };
const ROUNDS = 5;
/** Number of 1 MB keys in a list request. */
const LISTED = 4;
/**
 * Number of 1 MB keys written while a node is down. They exceed the retained log, so the node needs a
 * snapshot.
 */
const SNAPSHOT_KEYS = 30;
const LOG_BYTES_KEPT = 2_000_000;
const MEGABYTE = new Uint8Array(1_000_000).fill(0x76);

/** Measures large and small requests over high-latency links. Fails if the leader changes meanwhile. */
export async function distance(): Promise<string> {
  const rows: string[][] = [];
  for (const delayMs of DELAYS_MS) {
    const figures = await measuredOver(delayMs);
    if (rows.length === 0) rows.push(["one way ms", ...figures.keys()]);
    rows.push([String(delayMs), ...[...figures.values()].map(inDigits)]);
  }
  return table(rows);
}

/** Returns the median latency of each request type, in milliseconds. */
async function measuredOver(delayMs: number): Promise<Map<string, number>> {
  await using cluster = await LocalCluster.start({
    proxied: true,
    delayMs,
    flags: ["--log-bytes-kept", String(LOG_BYTES_KEPT)],
    defaultTimeouts: true,
  });
  const leader = await cluster.waitForLeader();
  const { term } = await cluster.answer(leader);
  using way = await PeerProxy.start(cluster.node(leader).clientPort, delayMs);
  await using far = await connect(`127.0.0.1:${way.port}`, {
    followLeader: false,
    requestTimeoutMs: 60_000,
  });
  const figures = new Map<string, number>();
  for (const [size, bytes] of Object.entries(SIZES)) {
    const value = new Uint8Array(bytes).fill(0x76);
    figures.set(`put of ${size}`, await medianMs(() => far.put("/bench/distance", value)));
  }
  await using near = await cluster.connectTo(leader, { requestTimeoutMs: 60_000 });
  await forEach([...Array(LISTED).keys()], LISTED, (i) => near.put(`/bench/listed/${i}`, MEGABYTE));
  const listed = await medianMs(async () => {
    const { nodes } = await far.list("/bench/listed");
    if (nodes.length !== LISTED) throw new Error(`${nodes.length} of ${LISTED} keys were listed`);
  });
  figures.set(`list of ${LISTED} MB`, listed);

  const follower = (leader + 1) % cluster.size;
  await cluster.kill(follower);
  await forEach([...Array(SNAPSHOT_KEYS).keys()], LISTED, (i) => near.put(`/bench/large/${i}`, MEGABYTE));
  figures.set(`restart with a snapshot of ${SNAPSHOT_KEYS + LISTED} MB`, await launched(cluster, follower));
  if (!cluster.log(follower).includes("snapshot")) throw new Error("no snapshot was sent");
  await eventually(async () => (await cluster.leader()) !== -1, "a leader");
  const { term: termAfter } = await cluster.answer(leader);
  if (termAfter !== term)
    throw new Error(`${delayMs} ms: there were elections, from term ${term} to ${termAfter}`);
  return figures;
}

async function medianMs(request: () => Promise<unknown>): Promise<number> {
  const times: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    const beganMs = performance.now();
    await request();
    times.push(performance.now() - beganMs);
  }
  return median(times);
}
