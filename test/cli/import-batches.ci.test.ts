import { PassThrough } from "node:stream";
import { afterAll, beforeAll, expect, it } from "vitest";
import type { Quorate } from "#sdk";
import { TcpProxy } from "#testing/network";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { eventually } from "../eventually.ts";
import { CliProcess, cli } from "./cli-run.ts";

const BATCH_KEYS = 128;

let cluster: LocalCluster;
let token: string;
let root: Quorate;

beforeAll(async () => {
  cluster = await LocalCluster.start({ nodes: 1 });
  await using anybody = await cluster.connect({ session: false });
  ({ token } = await anybody.auth.enable());
  root = await cluster.connect({ token });
});

afterAll(async () => {
  await root?.close();
  await cluster?.[Symbol.asyncDispose]();
});

/** Keys whose names sort in the order of the file. */
function keysBelow(path, batches) {
  return Array.from({ length: batches * BATCH_KEYS }, (_, at) => ({
    key: `${path}/${10_000 + at}`,
    value: "v",
  }));
}

function linesOf(records) {
  return records.map((record) => `${JSON.stringify(record)}\n`).join("");
}

function runImport(records, { args = [], secret = token, endpoints = cluster.endpoints } = {}) {
  return cli(["import", ...args], { endpoints, input: linesOf(records), env: { QUORATE_TOKEN: secret } });
}

/** Starts an import whose input stalls after the records. */
function stalledImport(records, secret = token) {
  const input = new PassThrough();
  input.write(linesOf(records));
  return new CliProcess(["import"], { endpoints: cluster.endpoints, env: { QUORATE_TOKEN: secret } }, input);
}

async function stored(path) {
  return (await Array.fromAsync(root.walk(path))).map((entry) => ({
    key: entry.path,
    value: Buffer.from(entry.value).toString(),
  }));
}

async function tokenOf(user, rights, options = {}) {
  await root.auth.setRole(user, { rules: [{ path: `/${user}`, recursive: true, rights }] });
  await root.auth.setUser(user, [user], options);
  return (await root.auth.createToken(user)).secret;
}

it("writes nothing after a batch that fails, although an application writes one of its keys", async () => {
  using link = await TcpProxy.open(Number(cluster.endpoints[0].split(":")[1]));
  const keys = keysBelow("/gap", 20);
  const written = 10 * BATCH_KEYS;
  const contested = keys[written + BATCH_KEYS - 1];
  keys[written + 1].value = "v".repeat(200_000);
  await root.quota.set("/gap", { bytesMax: 100_000 });
  // The application writes while the failing batch is on its way.
  let isHeld = false;
  link.disturb({
    alter: (bytes) => {
      if (!isHeld && bytes.includes(keys[written].key)) {
        isHeld = true;
        link.hold("outbound");
      }
      return bytes;
    },
  });
  const imported = runImport(keys, { endpoints: [link.address], args: ["--timeout", "5m"] });
  await eventually(() => isHeld, "the failing batch");
  await root.put(contested.key, contested.value);
  link.release("outbound");
  const { code, stderr } = await imported;
  expect(await stored("/gap")).toEqual([...keys.slice(0, written), contested]);
  expect(stderr).toContain(`the import stopped after ${written} keys`);
  expect(stderr).toContain("the quota of /gap");
  expect(code).toBe(1);
});

it("counts the batches before an invalid line", async () => {
  const keys = keysBelow("/invalid", 10);
  const { code, stderr } = await runImport([
    ...keys,
    // A key is written only once the next shows that no record of a recipe follows it.
    ...["last-1", "last-2"].map((name) => ({ key: `/invalid/${name}`, value: "v" })),
    { key: "/no-value" },
  ]);
  expect(await stored("/invalid")).toEqual(keys);
  expect(stderr).toContain(`the import stopped after ${keys.length} keys`);
  expect(code).toBe(2);
});

it("keeps the last value of a repeated key with --changed", async () => {
  await root.put("/repeated/key", "last");
  const repeats = ["first", "last"].map((value) => ({ key: "/repeated/key", value }));
  const { code } = await runImport([...keysBelow("/repeated", 5), ...repeats], { args: ["--changed"] });
  expect(code).toBe(0);
  expect((await stored("/repeated")).at(-1)).toEqual(repeats[1]);
});

it("imports batches in which every key needs a compare of its own", async () => {
  const keys = keysBelow("/counters", 5).map(({ key }) => ({ key, value: "7" }));
  const { code } = await runImport(keys.map((key) => ({ ...key, createRevision: 1, lease: 0 })));
  expect(code).toBe(0);
  expect(await stored("/counters")).toEqual(keys);
});

it("reports a failed batch without waiting for further input", async () => {
  await root.quota.set("/stalled", { keysMax: 1 });
  await using running = stalledImport(keysBelow("/stalled", 2));
  await running.complains(/the quota of \/stalled/);
});

it("writes each complete batch at once, without permission to read", async () => {
  await using _running = stalledImport(keysBelow("/writer", 5), await tokenOf("writer", ["write"]));
  await eventually(async () => (await root.stat("/writer")).keys === 4 * BATCH_KEYS, "four batches");
});

it("imports every key under a rate limit", async () => {
  const keys = keysBelow("/limited", 15);
  const secret = await tokenOf("limited", ["read", "write"], { requestsPerSecondMax: 5 });
  expect(await runImport(keys, { secret })).toMatchObject({ code: 0 });
  expect(await stored("/limited")).toEqual(keys);
});
