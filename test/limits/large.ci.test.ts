import { create } from "@bufbuild/protobuf";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { grpcServiceDefinition, KVService, TxnRequestSchema } from "#proto";
import { op, type Quorate, TooLarge } from "#sdk";
import { RawClient, Refusal } from "../bad-input/raw-client.ts";
import { expectHealthy } from "../bad-input/unchanged.ts";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually, sleep } from "../eventually.ts";

const kv = grpcServiceDefinition(KVService);
/** Enough keys that their values together exceed the gRPC message size limit. */
const KEYS = 24;
const value = new Uint8Array(1_000_000).fill(0x61);
const paths = Array.from({ length: KEYS }, (_, i) => `/large/${String(i).padStart(2, "0")}`);

let cluster: LocalCluster;
let client: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ flags: ["--log-level", "warn"], defaultTimeouts: true });
  client = await cluster.connect({ requestTimeoutMs: 20_000 });
  // Write concurrently through a follower, which must forward the puts although together they exceed one
  // message.
  const leader = await cluster.waitForLeader();
  const follower = await cluster.connect({ requestTimeoutMs: 20_000, followLeader: false });
  expect(leader).toBeGreaterThanOrEqual(0);
  await Promise.all(paths.map((path) => follower.put(path, value)));
  await follower.close();
});

afterAll(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

/** Watches the large keys and returns the first events. */
async function watched(options: { initial: true } | { fromRevision: number }): Promise<string[]> {
  const seen: string[] = [];
  for await (const event of client.watch("/large", { recursive: true, ...options })) {
    expect(event.entry?.value.length).toBe(value.length);
    seen.push(event.path);
    if (seen.length === KEYS) return seen;
  }
  return seen;
}

describe("data larger than one gRPC message", () => {
  test("a subtree larger than one gRPC message is listed in pages", async () => {
    const seen: string[] = [];
    let pages = 0;
    for (let after: string | undefined; ; pages++) {
      const page = await client.list("/large", {
        recursive: true,
        limit: KEYS,
        ...(after === undefined ? {} : { after }),
      });
      seen.push(...page.nodes.map(({ path }) => path));
      after = page.nodes.at(-1)?.path;
      if (!page.more) break;
    }
    expect(seen).toEqual(paths);
    expect(pages).toBeGreaterThan(1);
    expect((await client.list("/large", { recursive: true })).nodes.map(({ path }) => path)).toEqual(paths);
  });

  test("a watch delivers initial entries larger than one gRPC message", async () => {
    expect(await watched({ initial: true })).toEqual(paths);
  });

  test("a watch replays a history larger than one gRPC message", async () => {
    expect((await watched({ fromRevision: 1 })).sort()).toEqual(paths);
  });

  test("a restarted follower catches up on more than one gRPC message of data", async () => {
    const leader = await cluster.waitForLeader();
    const away = (leader + 1) % cluster.size;
    await cluster.kill(away);
    for (let round = 0; round < 2; round++) await Promise.all(paths.map((path) => client.put(path, value)));
    cluster.launch(away);
    await cluster.waitForAgreement();
    expect(cluster.log(away)).not.toContain("message larger than max");
  });
});

test("a transaction's response omits and flags the values that do not fit", async () => {
  const { results } = await client.txn({ then: paths.map((path) => op.get(path)) });
  const entries = results.map((result) => (result.kind === "get" ? result.entry : undefined));
  const whole = entries.filter((entry) => !entry?.valueOmitted && entry?.value.length === value.length);
  expect(whole.length).toBeGreaterThan(1);
  expect(entries.filter((entry) => entry?.valueOmitted)).toHaveLength(KEYS - whole.length);
  expect(() => entries.at(-1)?.text()).toThrow(TooLarge);
});

test("a large delete does not return part of its entries, and a watch receives all of them with previous values", async () => {
  const watch = client.watch("/large", { recursive: true, previous: true });
  const first = watch.next();
  // Write another key until the watch reports it, to be sure that the watch has started.
  const deleted = eventually(async () => {
    await client.put("/large/begun", "x");
    return await Promise.race([first.then(() => true), sleep(100)]).then((begun) => begun === true);
  }, "the watch").then(() => client.delete("/large", { recursive: true, returnPrevious: true }));
  const outcome = await deleted;
  expect(outcome.deleted).toBe(KEYS + 1);
  expect(() => outcome.previous).toThrow(TooLarge);
  const seen: string[] = [];
  for await (const event of watch) {
    if (event.kind === "put") continue;
    expect(event.revision).toBe(outcome.revision);
    if (event.path === "/large/begun") continue;
    expect(event.previous?.value.length).toBe(value.length);
    seen.push(event.path);
    if (seen.length === KEYS) break;
  }
  expect(seen.sort()).toEqual(paths);
});

test("an out-of-range number is rejected without crashing the node", async () => {
  using raw = new RawClient(cluster.endpoints[0] ?? "");
  for (const number of [2n ** 63n - 1n, 2n ** 53n, -1n]) {
    const request = create(TxnRequestSchema, {
      compares: [{ path: "/large/00", target: { case: "version", value: number } }],
    });
    await expect(raw.unary(kv.txn, request)).rejects.toThrow(Refusal);
  }
  await expectHealthy(cluster);
});
