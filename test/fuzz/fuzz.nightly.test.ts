import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.ts";
import { findingText, fuzz } from "./fuzz.ts";
import { surfaces } from "./surfaces.ts";

/** Inputs per surface. `npm run fuzz` accepts any number. */
const INPUTS = 1_000;

const all = Object.entries(surfaces);

let cluster: LocalCluster;
const dir = mkdtempSync(join(tmpdir(), "fuzz-"));

beforeAll(async () => {
  const keys = join(dir, "keys.json");
  const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  writeFileSync(keys, JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "k" }] }));
  const flags = ["--jwt-issuer", "https://login", "--jwt-audience", "quorate", "--jwt-keys", keys];
  cluster = await LocalCluster.start({ flags, defaultTimeouts: true });
  await cluster.waitForMembers();
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true });
});

/** Checks that no node crashed, that the nodes agree, and that valid requests are still served. */
async function expectNoHarm(token?: string): Promise<void> {
  await cluster.waitForAgreement();
  await using quorate = await cluster.connect({ token });
  // Random input may have set a quota that blocks all writes.
  for (const { path } of await quorate.quota.list()) await quorate.quota.delete(path);
  await quorate.put("/after", "1");
  expect((await quorate.get("/after"))?.text()).toBe("1");
}

async function expectAnswers(surface: (typeof all)[number][1], node: number, token?: string): Promise<void> {
  const { findings, answers } = await fuzz(cluster, surface, {
    seed: node,
    inputs: INPUTS,
    node,
    ...(token === undefined ? {} : { token }),
  });
  expect(findings.map(findingText)).toEqual([]);
  expect([...answers.values()].reduce((sum, count) => sum + count, 0)).toBe(INPUTS);
}

describe("random input from an anonymous client", () => {
  it.each(all)("random input gets a response and leaves the cluster healthy: %s", async (_, surface) => {
    await expectAnswers(surface, 0);
    await expectNoHarm();
  });
});

describe("random input from a user, at a node that may not have applied the token yet", () => {
  let token: string;

  beforeAll(async () => {
    await using quorate = await cluster.connect();
    ({ token } = await quorate.auth.enable("fuzzer"));
  });

  it.each(all.filter(([, { port }]) => port === "client"))(
    "random input gets a response and leaves the cluster healthy: %s",
    async (_, surface) => {
      await expectAnswers(surface, 1, token);
      await expectNoHarm(token);
    },
  );
});
