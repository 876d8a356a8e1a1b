import { generateKeyPairSync } from "node:crypto";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { LocalCluster } from "../cluster/local-cluster.js";
import { findingText, fuzz } from "./fuzz.js";
import { surfaces } from "./surfaces.js";

/** Things said at each surface; `npm run fuzz` says as many as one likes. */
const INPUTS = 1_000;

const all = Object.entries(surfaces);

let cluster: LocalCluster;
const dir = mkdtempSync(join(tmpdir(), "fuzz-"));

beforeAll(async () => {
  const keys = join(dir, "keys.json");
  const { publicKey } = generateKeyPairSync("ec", { namedCurve: "P-256" });
  writeFileSync(keys, JSON.stringify({ keys: [{ ...publicKey.export({ format: "jwk" }), kid: "k" }] }));
  const flags = ["--jwt-issuer", "https://login", "--jwt-audience", "quorate", "--jwt-keys", keys];
  cluster = await LocalCluster.start({ flags });
  await cluster.waitForMembers();
});

afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  rmSync(dir, { recursive: true });
});

/**
 * Nothing that was said did any harm: nobody fell over, the nodes agree, and whoever has something to say is
 * served.
 */
async function expectNoHarm(token?: string): Promise<void> {
  await cluster.waitForAgreement();
  await using quorate = await cluster.connect({ token });
  // Whoever says anything sets a quota, too, that leaves room for nothing.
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

describe("whatever a stranger says", () => {
  it.each(all)("is answered, and does no harm: %s", async (_, surface) => {
    await expectAnswers(surface, 0);
    await expectNoHarm();
  });
});

describe("whatever a user says, at a node that may not know the token yet", () => {
  let token: string;

  beforeAll(async () => {
    await using quorate = await cluster.connect();
    ({ token } = await quorate.auth.enable("fuzzer"));
  });

  it.each(all.filter(([, { port }]) => port === "client"))(
    "is answered, and does no harm: %s",
    async (_, surface) => {
      await expectAnswers(surface, 1, token);
      await expectNoHarm(token);
    },
  );
});
